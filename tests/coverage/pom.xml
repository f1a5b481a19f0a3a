<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.concordcache</groupId>
    <artifactId>concord-parent</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>concord-coverage</artifactId>
  <packaging>pom</packaging>
  <name>Concord coverage</name>
  <description>The test coverage of all published modules in one report</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Nothing runs with these dependencies together, so their versions need not converge. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <!-- Modules in test scope contribute execution data, but are not reported. -->
  <dependencies>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-serialization</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-core</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-raft-backend</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-metrics</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-admin</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-jcache-provider</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-tracing</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-openfeature</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-server</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-jcache-annotations</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-jcache-transactions</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-hibernate-region</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-spring-boot-starter</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-tck</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.jacoco</groupId>
        <artifactId>jacoco-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>report</id>
            <phase>verify</phase>
            <goals>
              <goal>report-aggregate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
