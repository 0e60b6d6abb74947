<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-integrations</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-shedlock</artifactId>
  <name>Holdfast :: ShedLock provider</name>
  <description>Lets ShedLock take the locks of scheduled jobs from Holdfast.</description>

  <properties>
    <module.name>io.holdfast.shedlock</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-client</artifactId>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Starts real peers. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- ShedLock's own tests for providers. Only this version was ever published. -->
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
