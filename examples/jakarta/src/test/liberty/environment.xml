<server>
  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${http.port}" httpsPort="-1"/>
  <library id="h2">
    <fileset dir="${libraries}/database" includes="*.jar"/>
  </library>
  <dataSource id="DefaultDataSource">
    <jdbcDriver libraryRef="h2"/>
    <properties URL="${jdbc.url}" user="sa" password="sa"/>
  </dataSource>
</server>
