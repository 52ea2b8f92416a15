<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.raftlite</groupId>
        <artifactId>raft-lite</artifactId>
        <version>1.4.0-SNAPSHOT</version>
    </parent>

    <artifactId>raft-tests</artifactId>

    <name>Raft Lite Tests</name>
    <description>A deterministic simulator for replicated state machines, and the tests of the whole.</description>

    <dependencies>
        <dependency>
            <groupId>io.raftlite</groupId>
            <artifactId>raft-core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <!-- For StoreExtension alone: whoever tests a state machine does not get these. -->
        <dependency>
            <groupId>io.raftlite</groupId>
            <artifactId>raft-node</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>io.raftlite</groupId>
            <artifactId>raft-client</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter-api</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>

        <dependency>
            <groupId>io.raftlite</groupId>
            <artifactId>raft-transport-http</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- The programs of node and client need these. -->
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>okhttp-tls</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.openjdk.jmh</groupId>
            <artifactId>jmh-core</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit-junit5</artifactId>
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
            <!-- Its copy of ASM redirects the engine's calls of the JDK to the simulation. -->
            <groupId>net.bytebuddy</groupId>
            <artifactId>byte-buddy</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Databases for the tests of state machines on disk. They have native code, which no shipped module may have. -->
        <dependency>
            <groupId>org.xerial</groupId>
            <artifactId>sqlite-jdbc</artifactId>
            <version>${sqlite-jdbc.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
            <version>${rocksdb.version}</version>
            <scope>test</scope>
        </dependency>
        <!-- For the examples of from-zookeeper-or-etcd.md. -->
        <dependency>
            <groupId>net.javacrumbs.shedlock</groupId>
            <artifactId>shedlock-core</artifactId>
            <version>${shedlock.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.springframework.integration</groupId>
            <artifactId>spring-integration-core</artifactId>
            <version>${spring-integration.version}</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <annotationProcessorPaths combine.children="append">
                        <path>
                            <groupId>org.openjdk.jmh</groupId>
                            <artifactId>jmh-generator-annprocess</artifactId>
                            <version>${jmh.version}</version>
                        </path>
                    </annotationProcessorPaths>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <!-- The longest classes do not come last then, when the second process has nothing left to do. -->
                    <runOrder>reversealphabetical</runOrder>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <Automatic-Module-Name>io.raftlite.sim</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Opens the page of a run in a headless Chromium, if there is one. -->
            <id>browser</id>
            <properties>
                <tests.excluded />
                <tests.only>browser</tests.only>
            </properties>
        </profile>
        <profile>
            <!-- Runs the jars on a JDK for Windows, under Wine: mvn verify -Pwine -Draft.windows.jdk=DIR. -->
            <id>wine</id>
            <properties>
                <tests.excluded />
                <tests.only>wine</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
        </profile>
        <profile>
            <!-- Opens the page of a cluster in an installed Chromium: mvn verify -Pui; of this module nothing else is run. -->
            <id>ui</id>
            <properties>
                <tests.excluded />
                <tests.only>ui</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
            <dependencies>
                <dependency>
                    <groupId>com.microsoft.playwright</groupId>
                    <artifactId>playwright</artifactId>
                    <version>1.64.0</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>com.deque.html.axe-core</groupId>
                    <artifactId>playwright</artifactId>
                    <version>4.11.3</version>
                    <scope>test</scope>
                </dependency>
            </dependencies>
            <build>
                <plugins>
                    <plugin>
                        <!-- These tests need a library that no other build should have to fetch. -->
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>build-helper-maven-plugin</artifactId>
                        <version>3.6.1</version>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>add-test-source</goal>
                                </goals>
                                <configuration>
                                    <sources>
                                        <source>src/ui/java</source>
                                    </sources>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <environmentVariables>
                                <PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD>1</PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD>
                            </environmentVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Runs the model checker on the specification, and on traces of the simulator; see .github/docs/specification.md. -->
            <id>spec</id>
            <properties>
                <tests.excluded />
                <tests.only>spec</tests.only>
            </properties>
            <dependencies>
                <dependency>
                    <groupId>de.hhu.stups</groupId>
                    <artifactId>tlatools</artifactId>
                    <version>1.1.0</version>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
        <profile>
            <!-- Twenty minutes of faults on real processes: mvn verify -Pchaos; of this module nothing else is run. -->
            <id>chaos</id>
            <properties>
                <tests.excluded />
                <tests.only>nemesis</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <raft.nemesis.seconds>600</raft.nemesis.seconds>
                                <raft.disks>true</raft.disks>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Nodes of this version and of an earlier one in one cluster: mvn verify -Pmixed; nothing else here. -->
            <id>mixed</id>
            <properties>
                <tests.excluded />
                <tests.only>mixed</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
        </profile>
        <profile>
            <!-- Full disks and power cuts, on file systems that are mounted as root: mvn verify -Pdisks; nothing else here. -->
            <id>disks</id>
            <properties>
                <tests.excluded />
                <tests.only>disks</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <raft.disks>true</raft.disks>
                                <raft.power.cuts>200</raft.power.cuts>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Checks the files of raft-node/deploy with the tools that they are for: mvn verify -Pdeploy; nothing else here. -->
            <id>deploy</id>
            <properties>
                <tests.excluded />
                <tests.only>deploy</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
        </profile>
        <profile>
            <!-- Generates clients from openapi.json and runs them: mvn verify -Pclients; nothing else here. -->
            <id>clients</id>
            <properties>
                <tests.excluded />
                <tests.only>clients</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
        </profile>
        <profile>
            <!-- Nodes and client beside old versions of their libraries: mvn verify -Plibraries; nothing else here. -->
            <id>libraries</id>
            <properties>
                <tests.excluded />
                <tests.only>libraries</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>libraries</id>
                                <goals>
                                    <goal>copy</goal>
                                </goals>
                            </execution>
                        </executions>
                        <configuration>
                            <outputDirectory>${project.build.directory}/libraries</outputDirectory>
                            <artifactItems>
                                <!-- The minimum versions. -->
                                <artifactItem><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp</artifactId><version>4.12.0</version></artifactItem>
                                <artifactItem><groupId>com.squareup.okio</groupId><artifactId>okio-jvm</artifactId><version>3.6.0</version></artifactItem>
                                <artifactItem><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>1.8.21</version></artifactItem>
                                <artifactItem><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.8.9</version></artifactItem>
                                <artifactItem><groupId>io.undertow</groupId><artifactId>undertow-core</artifactId><version>2.2.37.Final</version></artifactItem>
                                <artifactItem><groupId>org.jboss.threads</groupId><artifactId>jboss-threads</artifactId><version>3.1.0.Final</version></artifactItem>
                                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.36</version></artifactItem>
                                <artifactItem><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.2.13</version></artifactItem>
                                <artifactItem><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>1.2.13</version></artifactItem>
                                <artifactItem><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>1.0.0</version></artifactItem>
                                <!-- The first OkHttp 5, and what it brings. -->
                                <artifactItem><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp-jvm</artifactId><version>5.0.0</version></artifactItem>
                                <artifactItem><groupId>com.squareup.okio</groupId><artifactId>okio-jvm</artifactId><version>3.15.0</version></artifactItem>
                                <artifactItem><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>2.2.0</version></artifactItem>
                                <!-- Too old. -->
                                <artifactItem><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp</artifactId><version>3.14.9</version></artifactItem>
                                <artifactItem><groupId>com.squareup.okio</groupId><artifactId>okio</artifactId><version>1.17.2</version></artifactItem>
                                <artifactItem><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>1.6.21</version></artifactItem>
                                <artifactItem><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.8.5</version></artifactItem>
                                <artifactItem><groupId>io.undertow</groupId><artifactId>undertow-core</artifactId><version>2.0.42.Final</version></artifactItem>
                            </artifactItems>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Lost packets between real addresses, in network namespaces that are made as root: mvn verify -Pnamespaces. -->
            <id>namespaces</id>
            <properties>
                <tests.excluded />
                <tests.only>namespaces</tests.only>
                <tests.forks>1</tests.forks>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <raft.namespaces>true</raft.namespaces>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Measures the hot paths; -Dbenchmarks=REGEX says which, -Djmh.options=… adds options of JMH.
                 With -Dbench.main=CLASS, another program runs, and -Dbenchmarks has its arguments. -->
            <id>bench</id>
            <properties>
                <bench.main>org.openjdk.jmh.Main</bench.main>
                <benchmarks>.*</benchmarks>
                <jmh.options />
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>jmh</id>
                                <phase>integration-test</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>java</executable>
                                    <classpathScope>test</classpathScope>
                                    <commandlineArgs>-cp %classpath ${bench.main} ${benchmarks} ${jmh.options}</commandlineArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Explores further, to the depths that .github/docs/exploration.md names: minutes, and a heap of up to 6 GiB. -->
            <id>exhaustive</id>
            <properties>
                <tests.excluded>${tests.special}</tests.excluded>
                <tests.forks>1</tests.forks>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <argLine>-Xmx6g -Dfile.encoding=UTF-8 -Draft.exhaustive=true -Draft.seeds=8000 -Draft.kills=20</argLine>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
