concord.session.namespace: shop

spring:
  application.name: shop
  security.user: {name: ann, password: secret}
  session.timeout: 10m
  main.banner-mode: "off"

server:
  address: 127.0.0.1
  port: 0
logging.level.root: warn
