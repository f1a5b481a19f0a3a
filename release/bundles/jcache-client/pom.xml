<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.concordcache</groupId>
    <artifactId>concord-bundles</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>concord-jcache-client</artifactId>
  <name>Concord jcache-client</name>
  <description>The JCache provider for clients of servers, without Ratis or gRPC</description>

  <properties>
    <module.name>io.concordcache.jcache.client</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-jcache-provider</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <exclusion>
          <groupId>io.concordcache</groupId>
          <artifactId>concord-raft-backend</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
