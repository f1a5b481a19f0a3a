<server>
  <featureManager>
    <feature>restfulWS-3.1</feature>
    <feature>cdi-4.0</feature>
    <feature>enterpriseBeansLite-4.0</feature>
    <feature>persistenceContainer-3.1</feature>
    <feature>jdbc-4.3</feature>
    <feature>mpConfig-3.1</feature>
    <feature>mpHealth-4.0</feature>
  </featureManager>
  <library id="hibernate">
    <fileset dir="${libraries}/hibernate" includes="*.jar"/>
  </library>
  <webApplication location="example.war" contextRoot="/example">
    <classloader privateLibraryRef="hibernate"/>
  </webApplication>
</server>
