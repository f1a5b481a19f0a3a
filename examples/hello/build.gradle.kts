// The same standalone project for Gradle: gradle run
plugins {
    application
}

repositories {
    mavenLocal()
    mavenCentral()
}

dependencies {
    implementation("io.concordcache:concord-jcache-provider:0.8.0")
    runtimeOnly("org.slf4j:slf4j-jdk14:2.0.20")
}

application {
    mainClass = "Hello"
}
