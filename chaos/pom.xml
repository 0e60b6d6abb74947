<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-chaos-parent</artifactId>
  <packaging>pom</packaging>
  <name>Holdfast :: chaos</name>

  <modules>
    <module>harness</module>
    <module>holdfast</module>
    <module>simulator</module>
    <module>cli</module>
    <module>mutation</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>-Xmx2g ${test.compiler}</argLine>
          <!-- Attacks on real peers mostly wait, and simulations only compute. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Other lock services as systems under test; the launcher builds the one that a run names. -->
    <profile>
      <id>rivals</id>
      <modules>
        <module>rivals</module>
      </modules>
    </profile>
    <!-- The tests must pass without a registry, where the reaper's image is missing; they remove their containers
         by label. Set the variable to false to use the reaper. -->
    <profile>
      <id>without-reaper</id>
      <activation>
        <property>
          <name>!env.TESTCONTAINERS_RYUK_DISABLED</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
