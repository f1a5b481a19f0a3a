concord:
  hibernate.enabled: true
  caches.quotes.time-to-live: 10m
  session.namespace: shop

spring:
  application.name: shop
  main.banner-mode: "off"
  datasource.url: jdbc:h2:mem:example;DB_CLOSE_DELAY=-1
  jpa:
    hibernate.ddl-auto: update
    open-in-view: false
    properties.hibernate.generate_statistics: true

server:
  address: 127.0.0.1
  port: 0
management:
  endpoints.web.exposure.include: health,prometheus
  endpoint.health.show-details: always
logging.level.root: warn
