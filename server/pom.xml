<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.concordcache</groupId>
    <artifactId>concord-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>concord-server</artifactId>
  <name>Concord server</name>
  <description>The standalone member and the command line</description>

  <properties>
    <module.name>io.concordcache.server</module.name>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-raft-backend</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-admin</artifactId>
    </dependency>
    <!-- found by ServiceLoader; does nothing without an OpenTelemetry agent or SDK -->
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-tracing</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- an application whose flags the commands change -->
    <dependency>
      <groupId>io.concordcache</groupId>
      <artifactId>concord-openfeature</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- the libraries that a user adds for tracing -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-logging</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- the published schema of Kubernetes and cert-manager, for the recipes in docs/deploy -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-networking</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>certmanager-model</artifactId>
      <version>${kubernetes-model.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- dependencies that exist only if tests are built -->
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
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>archives</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <descriptors>
                    <descriptor>src/assembly/bin.xml</descriptor>
                  </descriptors>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

  <build>
    <plugins>
      <!-- target/concord: bin/concord and its libraries -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.concordcache.server.Main</mainClass>
            </manifest>
            <manifestFile>${project.build.directory}/class-path.mf</manifestFile>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/concord/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- the jars of an earlier build would become part of this one -->
            <id>remove-old-libraries</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/concord/lib"/>
                <delete dir="${project.build.directory}/concord/cache" quiet="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Maven's own order depends on whether tests are built -->
            <id>sort-libraries</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <pathconvert property="libraries" pathsep=" ">
                  <restrict>
                    <path refid="maven.runtime.classpath"/>
                    <name name="*.jar"/>
                  </restrict>
                  <flattenmapper/>
                </pathconvert>
                <pathconvert property="sorted.libraries" pathsep=" ">
                  <sort>
                    <tokens>
                      <propertyresource name="libraries"/>
                      <stringtokenizer suppressdelims="true"/>
                    </tokens>
                  </sort>
                </pathconvert>
                <manifest file="${project.build.directory}/class-path.mf">
                  <attribute name="Class-Path" value="${sorted.libraries}"/>
                  <!-- the default names the exact JDK build -->
                  <attribute name="Created-By" value="Apache Maven"/>
                </manifest>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>start-script</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${project.build.directory}/${project.build.finalName}.jar"
                      todir="${project.build.directory}/concord/lib"/>
                <!-- bin/concord ignores other versions of these jars -->
                <pathconvert property="own.jars" pathsep=" ">
                  <sort>
                    <fileset dir="${project.build.directory}/concord/lib" includes="*.jar"/>
                  </sort>
                  <flattenmapper/>
                </pathconvert>
                <echo file="${project.build.directory}/concord/lib/jars.list" message="${own.jars}"/>
                <copy todir="${project.build.directory}/concord">
                  <fileset dir="${project.basedir}/src/main/dist"/>
                  <fileset dir="${maven.multiModuleProjectDirectory}" includes="LICENSE,NOTICE"/>
                </copy>
                <chmod file="${project.build.directory}/concord/bin/concord" perm="755"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
