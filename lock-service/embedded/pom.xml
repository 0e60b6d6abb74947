<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-lock-service</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <!-- No sources: the jar exists from 'package' on, so other modules compile against holdfast-server.
       Its tests are EmbeddedJarIT in ../compatibility, and hosts/check. -->
  <artifactId>holdfast-embedded</artifactId>
  <name>Holdfast :: embedded peer</name>
  <description>A Holdfast peer for embedding in an application, with its libraries relocated. The public package is io.holdfast.server.embedded.</description>

  <properties>
    <module.name>io.holdfast.embedded</module.name>
    <shaded>io.holdfast.shaded</shaded>
    <licenses.directory>${project.build.outputDirectory}/META-INF/licenses</licenses.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- These two are inside the jar. Being optional, they do not reach the application. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-server</artifactId>
      <optional>true</optional>
      <exclusions>
        <!-- The sender below needs nothing but the JDK. -->
        <exclusion>
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <finalName>holdfast-embedded</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>notices</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${project.groupId},org.slf4j</excludeGroupIds>
              <includes>*LICENSE*,about.html,META-INF/*LICENSE*,META-INF/NOTICE*</includes>
              <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
              <stripVersion>true</stripVersion>
              <outputDirectory>${licenses.directory}/third-party</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>resources</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- JGroups' magic numbers and protocol ids: the same numbers, for the relocated classes. -->
                <copy todir="${project.build.outputDirectory}" overwrite="true" encoding="UTF-8">
                  <zipfileset src="${org.jgroups:jgroups:jar}" includes="jg-*.xml"/>
                  <globmapper from="*" to="holdfast-*"/>
                  <filterchain>
                    <replacestring from="org.jgroups." to="${shaded}.org.jgroups."/>
                  </filterchain>
                </copy>
                <!-- Its keys look like system properties, and are relocated with them. -->
                <copy todir="${project.build.outputDirectory}" overwrite="true" encoding="ISO-8859-1">
                  <zipfileset src="${org.jgroups:jgroups:jar}" includes="JGROUPS_VERSION.properties"/>
                  <globmapper from="*" to="holdfast-*"/>
                  <filterchain>
                    <replacestring from="jgroups." to="${shaded}.jgroups."/>
                  </filterchain>
                </copy>
                <copy todir="${licenses.directory}" file="${project.basedir}/../../LICENSE"/>
                <copy todir="${licenses.directory}/third-party">
                  <fileset dir="${project.basedir}/../dist/licenses" excludes="LGPL-2.1.txt"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Or the jar of an earlier build would be relocated a second time. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>io.holdfast:holdfast-client</exclude>
                  <exclude>org.slf4j:*</exclude>
                  <!-- Annotations, and parts that the peer never loads. -->
                  <exclude>com.google.errorprone:*</exclude>
                  <exclude>com.google.j2objc:*</exclude>
                  <exclude>org.jetbrains:annotations</exclude>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
                  <exclude>org.eclipse.collections:eclipse-collections-forkjoin</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <!-- Without its native code, whose symbols cannot be relocated, lz4-java uses its Java code. -->
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>*.html</exclude>
                    <exclude>*.txt</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/*</exclude>
                    <exclude>META-INF/maven/**/pom.xml</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>net/jpountz/util/*/*/*</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.jgroups:jgroups</artifact>
                  <excludes>
                    <exclude>*.btm</exclude>
                    <exclude>*.xml</exclude>
                    <exclude>*.xsd</exclude>
                    <exclude>JGROUPS_VERSION.properties</exclude>
                    <exclude>LICENSE</exclude>
                  </excludes>
                </filter>
                <!-- MapDB's StoreDirect uses only a list of longs. -->
                <filter>
                  <artifact>org.eclipse.collections:eclipse-collections</artifact>
                  <excludes>
                    <exclude>META-INF/services/*</exclude>
                    <exclude>org/eclipse/collections/impl/bag/**</exclude>
                    <exclude>org/eclipse/collections/impl/bimap/**</exclude>
                    <exclude>org/eclipse/collections/impl/lazy/**</exclude>
                    <exclude>org/eclipse/collections/impl/map/**</exclude>
                    <exclude>org/eclipse/collections/impl/multimap/**</exclude>
                    <exclude>org/eclipse/collections/impl/parallel/**</exclude>
                    <exclude>org/eclipse/collections/impl/set/**</exclude>
                    <exclude>org/eclipse/collections/impl/stack/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <!-- A pattern applies to classes, to resources, and to string constants that begin with it. -->
              <relocations>
                <!-- These stay. The first match decides, which is much faster than <excludes>. -->
                <relocation>
                  <pattern>java.</pattern>
                  <shadedPattern>java.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.holdfast.server.embedded.</pattern>
                  <shadedPattern>io.holdfast.server.embedded.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.eclipse.collections.</pattern>
                  <shadedPattern>${shaded}.org.eclipse.collections.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty.</pattern>
                  <shadedPattern>${shaded}.io.netty.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.vertx.</pattern>
                  <shadedPattern>${shaded}.io.vertx.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.jgroups.</pattern>
                  <shadedPattern>${shaded}.org.jgroups.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.mapdb.</pattern>
                  <shadedPattern>${shaded}.org.mapdb.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>kotlin.</pattern>
                  <shadedPattern>${shaded}.kotlin.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.</pattern>
                  <shadedPattern>${shaded}.com.google.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.fasterxml.</pattern>
                  <shadedPattern>${shaded}.com.fasterxml.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.micrometer.</pattern>
                  <shadedPattern>${shaded}.io.micrometer.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.opentelemetry.</pattern>
                  <shadedPattern>${shaded}.io.opentelemetry.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus</pattern>
                  <shadedPattern>${shaded}.io.prometheus</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>net.jpountz.</pattern>
                  <shadedPattern>${shaded}.net.jpountz.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.apache.commons.io.</pattern>
                  <shadedPattern>${shaded}.org.apache.commons.io.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.HdrHistogram.</pattern>
                  <shadedPattern>${shaded}.org.HdrHistogram.</shadedPattern>
                </relocation>
                <!-- The application's own holdfast-api uses its own Jackson, and holdfast-testing brings the other three. -->
                <relocation>
                  <pattern>io.holdfast.api.</pattern>
                  <shadedPattern>${shaded}.api.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.holdfast.raft.</pattern>
                  <shadedPattern>${shaded}.raft.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.holdfast.locks.</pattern>
                  <shadedPattern>${shaded}.locks.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.holdfast.service.</pattern>
                  <shadedPattern>${shaded}.service.</shadedPattern>
                </relocation>
                <!-- Resources, which the application's JGroups and Vert.x have under the same names. -->
                <relocation>
                  <pattern>jg-</pattern>
                  <shadedPattern>holdfast-jg-</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>JGROUPS_VERSION</pattern>
                  <shadedPattern>holdfast-JGROUPS_VERSION</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>META-INF/vertx/</pattern>
                  <shadedPattern>META-INF/holdfast-vertx/</shadedPattern>
                </relocation>
                <!-- System properties that do not begin with a package. -->
                <relocation>
                  <pattern>vertx.</pattern>
                  <shadedPattern>${shaded}.vertx.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>otel.</pattern>
                  <shadedPattern>${shaded}.otel.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>prometheus.config</pattern>
                  <shadedPattern>${shaded}.prometheus.config</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>jgroups.</pattern>
                  <shadedPattern>${shaded}.jgroups.</shadedPattern>
                </relocation>
                <!-- So that holdfast-server can be on the same class path. The loggers stay below io.holdfast.server. -->
                <relocation>
                  <pattern>io.holdfast.server.</pattern>
                  <shadedPattern>io.holdfast.server.shaded.</shadedPattern>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Sources and Javadoc are those of the server's public package. They are added after the compiler has run. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>server-sources</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <copy todir="${project.build.directory}/server-sources">
                      <fileset dir="${project.basedir}/../server/src/main/java" includes="**/embedded/*.java"/>
                    </copy>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>server-sources</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>add-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>${project.build.directory}/server-sources</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <legacyMode>true</legacyMode>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
