<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The root, so that the checker needs nothing of the lock service. -->
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>holdfast-pages</artifactId>
  <name>Holdfast :: pages</name>
  <description>Writes HTML pages, SVG charts and JUnit XML for Holdfast's tools. Internal.</description>

  <properties>
    <module.name>io.holdfast.pages</module.name>
  </properties>

  <build>
    <resources>
      <resource>
        <directory>../style</directory>
        <targetPath>io/holdfast/pages</targetPath>
      </resource>
    </resources>
  </build>
</project>
