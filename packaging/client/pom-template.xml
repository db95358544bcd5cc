<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>@ARTIFACT@</artifactId>
  <version>@VERSION@</version>
  <name>@NAME@</name>
  <description>@DESCRIPTION@</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <dependencies>
    <dependency>
      <groupId>@DEPENDENCY_GROUP@</groupId>
      <artifactId>@DEPENDENCY_ARTIFACT@</artifactId>
      <version>@DEPENDENCY_VERSION@</version>
    </dependency>
  </dependencies>
</project>
