<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.concordcache</groupId>
    <artifactId>concord-parent</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>concord-tck</artifactId>
  <name>Concord tck</name>
  <description>The JSR-107 TCK 1.1.1 on a single node, a client of a three-member cluster, and a cluster member</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-jcache-provider</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-jcache-annotations</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jboss.weld.se</groupId>
      <artifactId>weld-se-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>javax.cache</groupId>
      <artifactId>cache-tests</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>javax.cache</groupId>
      <artifactId>cache-tests</artifactId>
      <classifier>tests</classifier>
      <scope>test</scope>
    </dependency>
    <!-- cache-tests brings one too old for the vintage engine -->
    <dependency>
      <groupId>junit</groupId>
      <artifactId>junit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- used by the tests, but not among their transitive dependencies -->
    <dependency>
      <groupId>org.hamcrest</groupId>
      <artifactId>hamcrest</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.vintage</groupId>
      <artifactId>junit-vintage-engine</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- dependencies on test jars, which exist only when tests are built -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.concordcache</groupId>
          <artifactId>concord-core</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.concordcache</groupId>
          <artifactId>concord-raft-backend</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- The TCK has no tags, so a selection by tag would fail here for finding no test. -->
    <profile>
      <id>selected-by-tag</id>
      <activation>
        <property>
          <name>groups</name>
        </property>
      </activation>
      <properties>
        <skipTests>true</skipTests>
        <skipITs>true</skipITs>
      </properties>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- the tests mostly wait for the TCK's own sockets -->
          <forkCount>2</forkCount>
          <dependenciesToScan>
            <dependency>javax.cache:cache-tests</dependency>
          </dependenciesToScan>
          <!-- a wrong filter above would run nothing and pass -->
          <failIfNoTests>true</failIfNoTests>
          <argLine>${test.jvm.tuning} -Djava.util.logging.config.file=${project.basedir}/src/test/resources/tck-logging.properties @{coverage.agent}</argLine>
          <systemPropertyVariables>
            <java.net.preferIPv4Stack>true</java.net.preferIPv4Stack>
            <org.jsr107.tck.support.server.address>127.0.0.1</org.jsr107.tck.support.server.address>
            <javax.cache.CacheManager>io.concordcache.jcache.ConcordCacheManager</javax.cache.CacheManager>
            <javax.cache.Cache>io.concordcache.jcache.ConcordCache</javax.cache.Cache>
            <javax.cache.Cache.Entry>io.concordcache.jcache.ConcordEntry</javax.cache.Cache.Entry>
            <!-- the TCK's value classes, stored in caches that declare no types -->
            <concord.serialization.allow>domain.**,org.jsr107.tck.**</concord.serialization.allow>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>client</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <reportsDirectory>${project.build.directory}/client-reports</reportsDirectory>
              <systemPropertyVariables>
                <tck.store>client</tck.store>
              </systemPropertyVariables>
            </configuration>
          </execution>
          <execution>
            <id>member</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <reportsDirectory>${project.build.directory}/member-reports</reportsDirectory>
              <systemPropertyVariables>
                <tck.store>member</tck.store>
              </systemPropertyVariables>
            </configuration>
          </execution>
          <execution>
            <id>shards</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <reportsDirectory>${project.build.directory}/shards-reports</reportsDirectory>
              <!-- TckShards reports on one cluster -->
              <forkCount>1</forkCount>
              <systemPropertyVariables>
                <tck.store>shards</tck.store>
                <tck.reports>${project.build.directory}</tck.reports>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <tck.reports>${project.build.directory}</tck.reports>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
