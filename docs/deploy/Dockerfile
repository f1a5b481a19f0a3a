# The Concord server and command line. Build from the repository root:
#   docker build -f docs/deploy/Dockerfile -t registry.example/concord:0.8.0 .
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
RUN mvn -B -ntp -pl server -am package -Dmaven.test.skip=true

FROM eclipse-temurin:25-jre
# curl is for probes
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o 10001 -g 10001 /var/lib/concord
COPY --from=build /src/server/target/concord /opt/concord
ENV PATH=/opt/concord/bin:$PATH
USER 10001:10001
# Exec form, so that the server receives SIGTERM
ENTRYPOINT ["/opt/concord/bin/concord"]
CMD ["server"]
