<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-lock-service</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-server</artifactId>
  <name>Holdfast :: server</name>
  <description>A Holdfast peer with its libraries as ordinary dependencies; see also holdfast-embedded. The public package is io.holdfast.server.embedded.</description>

  <properties>
    <module.name>io.holdfast.server</module.name>
    <integration.forks>2</integration.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-locks</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups</artifactId>
    </dependency>
    <dependency>
      <groupId>org.mapdb</groupId>
      <artifactId>mapdb</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.kotlin</groupId>
      <artifactId>kotlin-stdlib</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.collections</groupId>
      <artifactId>eclipse-collections-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.collections</groupId>
      <artifactId>eclipse-collections</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.collections</groupId>
      <artifactId>eclipse-collections-forkjoin</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.mapdb</groupId>
      <artifactId>elsa</artifactId>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
      <exclusions>
        <!-- Vert.x adds Jackson 3 only if Maven runs on JDK 21 or later. Every JDK must build the same product. -->
        <exclusion>
          <groupId>tools.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Annotations that stand on Vert.x's classes; the compiler wants to see them. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-json</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-trace</artifactId>
    </dependency>
    <!-- No exclusions here: they would also apply to an application's own exporter. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only for a peer that is a process of its own. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <filters>
      <filter>${project.build.directory}/commit.properties</filter>
    </filters>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/version.properties</include>
        </includes>
      </resource>
      <resource>
        <directory>../style</directory>
        <targetPath>io/holdfast/server/console</targetPath>
      </resource>
    </resources>
    <plugins>
      <!-- Finds the commit for version.properties: from this project's own repository, never from one around it;
           else from 'git archive'; else it is unknown. Ant keeps the first value that a property is given. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <exec executable="git" dir="${project.basedir}/../.." failifexecutionfails="false"
                      outputproperty="git.head" errorproperty="git.error" resultproperty="git.result">
                  <arg line="--git-dir=.git rev-parse --verify HEAD"/>
                </exec>
                <!-- Only files whose change makes ./holdfast build again, so that the mark is never stale. -->
                <exec executable="git" dir="${project.basedir}/../.." failifexecutionfails="false"
                      outputproperty="git.changes" errorproperty="git.error">
                  <arg line="--git-dir=.git --no-optional-locks status --porcelain --untracked-files=all"/>
                  <arg line="pom.xml lock-service/*pom.xml lock-service/*/src/main/*.java"/>
                  <arg line="lock-service/*/src/main/resources/* lock-service/style"/>
                </exec>
                <condition property="git.mark" value="" else="-dirty">
                  <equals arg1="${git.changes}" arg2=""/>
                </condition>
                <condition property="holdfast.commit" value="${git.head}${git.mark}">
                  <equals arg1="${git.result}" arg2="0"/>
                </condition>
                <loadfile property="holdfast.commit" srcFile="${project.basedir}/archived-commit.txt" quiet="true">
                  <filterchain>
                    <striplinebreaks/>
                    <containsregex pattern="^[0-9a-f]+$"/>
                  </filterchain>
                </loadfile>
                <property name="holdfast.commit" value="unknown"/>
                <echo file="${project.build.directory}/commit.properties" message="holdfast.commit=${holdfast.commit}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-sdk-testing</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.holdfast</groupId>
          <artifactId>holdfast-fixtures</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.holdfast</groupId>
          <artifactId>holdfast-admin</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jetbrains.lincheck</groupId>
          <artifactId>lincheck</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourceFileIncludes>
                <sourceFileInclude>**/embedded/*.java</sourceFileInclude>
              </sourceFileIncludes>
              <!-- Javadoc treats the jar as a module, and does not resolve this one by itself. -->
              <additionalOptions>--add-modules jdk.management</additionalOptions>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
