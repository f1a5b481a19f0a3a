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

  <artifactId>concord-spring-boot-client-starter</artifactId>
  <name>Concord spring-boot-client-starter</name>
  <description>The Spring Boot starter for clients of servers, without Ratis or gRPC</description>

  <properties>
    <module.name>io.concordcache.spring.client</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-spring-boot-starter</artifactId>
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
