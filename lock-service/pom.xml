<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-lock-service</artifactId>
  <packaging>pom</packaging>
  <name>Holdfast :: lock service</name>

  <!-- Dependencies point one way: raft <- locks <- service <- server <- cli; api <- locks; api <- client <- cli. raft <- raft-sim, for simulations alone. Nothing depends on bench. -->
  <modules>
    <module>bom</module>
    <module>fixtures</module>
    <module>raft</module>
    <module>raft-sim</module>
    <module>api</module>
    <module>locks</module>
    <module>client</module>
    <module>service</module>
    <module>testing</module>
    <module>server</module>
    <module>embedded</module>
    <module>admin</module>
    <module>pages</module>
    <module>cli</module>
    <module>dist</module>
    <module>bench</module>
    <module>integrations</module>
    <module>testcontainers</module>
    <module>compatibility</module>
  </modules>

  <profiles>
    <!-- What 'holdfast compare' measures beside Holdfast; the launcher builds it. -->
    <profile>
      <id>rivals</id>
      <modules>
        <module>bench/rivals</module>
      </modules>
    </profile>
  </profiles>
</project>
