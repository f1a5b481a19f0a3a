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
}

application {
    mainClass = "Hello"
}
