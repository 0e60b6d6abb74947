<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Builds all examples at once. None of them needs this file. -->
  <groupId>example</groupId>
  <artifactId>all</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>chaos-test</module>
    <module>embedded</module>
    <module>guarded-table</module>
    <module>leader</module>
    <module>migration</module>
    <module>protect-update</module>
    <module>scheduled-job</module>
    <module>shards</module>
    <module>unit-test</module>
  </modules>
</project>
