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

  <artifactId>concord-module-descriptor</artifactId>
  <name>Concord module descriptor</name>
  <description>The Java module io.concordcache.raft, which aggregates the core and serialization</description>

  <properties>
    <module.name>io.concordcache.raft</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-serialization</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- javac would need the core, which depends on this artifact so that every application gets it -->
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>1.3.0.Final</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <!-- not in the jar's root, where it would become the descriptor of an application's shaded jar -->
              <jvmVersion>9</jvmVersion>
              <!-- a jar that is up to date has the descriptor already -->
              <failOnWarning>false</failOnWarning>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <module>
                <moduleInfoSource>
                  module ${module.name} {
                    requires transitive io.concordcache.core;
                    requires transitive io.concordcache.serialization;

                    provides io.concordcache.raft.marshal.inspect.ModuleOpener with io.concordcache.descriptor.PackageOpener;
                    provides java.util.spi.ToolProvider with io.concordcache.descriptor.ResolutionTrigger;
                  }
                </moduleInfoSource>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- ModiTect leaves the jar readable only by its owner -->
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <setpermissions mode="644" nonPosixMode="pass">
                  <file file="${project.build.directory}/${project.build.finalName}.jar"/>
                </setpermissions>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- a published jar needs Javadoc, although none of its types is API -->
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>**/*.java</sourceFileIncludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
