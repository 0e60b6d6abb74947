package io.holdfast.liquibase;

import liquibase.configuration.AutoloadedConfigurations;
import liquibase.configuration.ConfigurationDefinition;

/**
 * What Liquibase reads for this lock service: from {@code liquibase.properties}, system properties,
 * or the environment ({@code LIQUIBASE_HOLDFAST_ENDPOINTS}).
 */
public final class HoldfastConfiguration implements AutoloadedConfigurations {
  /** {@code liquibase.holdfast.endpoints}: client ports of the peers, separated by commas. */
  public static final ConfigurationDefinition<String> ENDPOINTS;

  /** {@code liquibase.holdfast.bearerToken}: credentials, if the cluster needs them. */
  public static final ConfigurationDefinition<String> BEARER_TOKEN;

  /** {@code liquibase.holdfast.lock}: the name of the lock. */
  public static final ConfigurationDefinition<String> LOCK;

  /** {@code liquibase.holdfast.enabled}: false leaves the lock to Liquibase's own table. */
  public static final ConfigurationDefinition<Boolean> ENABLED;

  /**
   * {@code liquibase.holdfast.connectionLock}: false takes no advisory lock on the migration's
   * connection.
   */
  public static final ConfigurationDefinition<Boolean> CONNECTION_LOCK;

  static {
    ConfigurationDefinition.Builder builder =
        new ConfigurationDefinition.Builder("liquibase.holdfast");
    ENDPOINTS =
        builder
            .define("endpoints", String.class)
            .setDescription("Client ports of the Holdfast peers: host:7070,host:7070")
            .build();
    BEARER_TOKEN =
        builder
            .define("bearerToken", String.class)
            .setDescription("Credentials for the Holdfast cluster, if it needs them")
            .setValueObfuscator(ignored -> "*****")
            .build();
    LOCK =
        builder
            .define("lock", String.class)
            .setDescription(
                "Name of the lock. If not set: liquibase/CATALOG/SCHEMA of the changelog table")
            .build();
    CONNECTION_LOCK =
        builder
            .define("connectionLock", Boolean.class)
            .setDescription("Whether a migration also takes an advisory lock on its connection")
            .setDefaultValue(true)
            .build();
    ENABLED =
        builder
            .define("enabled", Boolean.class)
            .setDescription("Whether Liquibase takes its lock from Holdfast")
            .setDefaultValue(true)
            .build();
  }
}
