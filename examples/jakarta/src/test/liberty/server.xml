<server>
  <featureManager>
    <feature>restfulWS-3.1</feature>
    <feature>cdi-4.0</feature>
    <feature>persistenceContainer-3.1</feature>
    <feature>jdbc-4.3</feature>
    <feature>mpHealth-4.0</feature>
  </featureManager>
  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${http.port}" httpsPort="-1"/>
  <library id="h2">
    <fileset dir="${libraries}/database" includes="*.jar"/>
  </library>
  <dataSource id="DefaultDataSource">
    <jdbcDriver libraryRef="h2"/>
    <properties URL="${jdbc.url}" user="sa" password="sa"/>
  </dataSource>
  <library id="hibernate">
    <fileset dir="${libraries}/hibernate" includes="*.jar"/>
  </library>
  <webApplication location="example.war" contextRoot="/example">
    <classloader privateLibraryRef="hibernate"/>
  </webApplication>
</server>
