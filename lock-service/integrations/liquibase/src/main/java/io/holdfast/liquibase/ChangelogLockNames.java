package io.holdfast.liquibase;

import io.holdfast.client.LockNames;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import liquibase.database.Database;
import liquibase.structure.core.Schema;
import liquibase.structure.core.Table;
import org.jspecify.annotations.Nullable;

/** The locks that a migration takes. */
final class ChangelogLockNames {
  private ChangelogLockNames() {}

  /**
   * The first name depends only on where the changelog table is. Liquibase's entry points fill
   * catalog and schema differently for one table, and released jars joined both as they were given;
   * the other names exclude those.
   */
  static List<String> of(Database database) {
    String configured = HoldfastConfiguration.LOCK.getCurrentValue();
    if (configured != null) {
      return List.of(configured);
    }
    String catalog = database.getLiquibaseCatalogName();
    String schema = database.getLiquibaseSchemaName();
    String asGiven = join(catalog, schema);
    Stream<String> names;
    if (database.supports(Schema.class)) {
      boolean ignoresCatalog = !database.supportsCatalogInObjectName(Table.class);
      names = Stream.of(join(ignoresCatalog ? database.getDefaultCatalogName() : catalog, schema));
    } else {
      String place = catalog == null ? schema : catalog;
      names = Stream.of(join(place, place), join(place, database.getDefaultSchemaName()));
    }
    return Stream.concat(names, Stream.of(asGiven)).distinct().toList();
  }

  private static String join(@Nullable String catalog, @Nullable String schema) {
    return LockNames.escape(
        Stream.of("liquibase", catalog, schema)
            .filter(part -> part != null && !part.isEmpty())
            .collect(Collectors.joining("/"))
            .toLowerCase(Locale.ROOT));
  }
}
