name: Bug report
description: Report a wrong result, a failure, or a mistake in the manual.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        This issue will be public. Remove passwords, tokens and private data from what you paste.
        Report a vulnerability [privately](https://github.com/concordcache/concord/blob/main/SECURITY.md) instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened
      description: Say what you did, what you expected, and what happened instead. A failing test or a small project helps most.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: >-
        Give the versions of Concord and of the JDK. On a server, `bin/concord --version` prints Concord's version.
        If your applications and servers run different versions, list all of them.
      placeholder: Concord 0.8.0, JDK 25
    validations:
      required: true
  - type: dropdown
    id: setup
    attributes:
      label: Set-up
      options:
        - One application instance with an embedded single node
        - Several application instances, each with its own single node
        - A cluster that is embedded in the application instances
        - Clients of one server
        - Clients of several servers
        - Clients of several shards
        - Other (described above)
    validations:
      required: true
  - type: input
    id: framework
    attributes:
      label: Framework
      description: Name the frameworks through which you use Concord, with their versions.
      placeholder: Spring Boot 3.5 with @Cacheable, Hibernate 6.6
  - type: input
    id: database
    attributes:
      label: Database
      description: If a database is involved, give its name, version and isolation level, and say whether you use read replicas.
      placeholder: PostgreSQL 18, READ COMMITTED, no replicas
  - type: textarea
    id: settings
    attributes:
      label: Settings
      description: Paste Concord's settings, such as its URI, its YAML file, and the `concord.*` or `hibernate.cache.*` properties.
      render: text
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: Paste Concord's warnings and errors from the application and the servers, with complete stack traces.
      render: text
  - type: textarea
    id: cache-report
    attributes:
      label: Cache report
      description: >-
        For a stale read through Hibernate, paste the
        [cache report](https://github.com/concordcache/concord/blob/main/docs/hibernate.md#the-cache-report) of the instance that read the stale data.
        Print `CacheReport.of(entityManagerFactory)`, or in Spring Boot read `/actuator/concord`.
      render: text
