<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-chaos-rivals</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-chaos-redis</artifactId>
  <name>Holdfast :: chaos :: rivals :: Redis</name>

  <dependencies>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <version>4.9.0</version>
      <exclusions>
        <!-- A tool of its build that no repository has any more. -->
        <exclusion>
          <groupId>com.github.hazendaz.jmockit</groupId>
          <artifactId>jmockit</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
