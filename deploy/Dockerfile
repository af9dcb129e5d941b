# The image with Kvasir's servers and command. The build context is the distribution directory:
#
#   ./mvnw package -DskipTests
#   docker build -f deploy/Dockerfile -t kvasir:VERSION deploy/target/kvasir
#
# The base can be any Linux image with glibc, bash and Java 25. The build downloads nothing.
ARG BASE_IMAGE=eclipse-temurin:25-jre
FROM ${BASE_IMAGE}

COPY kvasir LICENSE /opt/kvasir/
COPY .mvn /opt/kvasir/.mvn
COPY lib /opt/kvasir/lib
COPY tools /opt/kvasir/tools
# An optional AOT cache, specific to this JVM, halves the CPU time of a start. It is created now because a container lacks the
# resources for a training run next to its server.
ENV KVASIR_REHEARSAL=off
RUN /opt/kvasir/kvasir rehearse || echo "The rehearsal failed: servers will start more slowly." \
 && ln -s /opt/kvasir/kvasir /usr/local/bin/kvasir \
 && install -d -o 10001 -g 10001 /var/lib/kvasir /var/lib/kvasir-state

# Servers record there, outside the data volume, that they have had data. HOME must stay unwritable: if the volume belongs to
# another user, `kvasir start` would create a cluster in it, which is lost with the container.
ENV KVASIR_STATE=/var/lib/kvasir-state
USER 10001:10001
WORKDIR /var/lib/kvasir
VOLUME /var/lib/kvasir
ENTRYPOINT ["/opt/kvasir/kvasir"]
CMD ["--help"]
