# The build context is cluster-harness/server/target.
FROM eclipse-temurin:25-jre-noble
COPY leasehold leasehold-server.jar /opt/leasehold/
# A new named volume gets the owner and mode of /var/lib/leasehold.
RUN install -d -o 10001 -g 0 -m 770 /var/lib/leasehold \
    && ln -s /opt/leasehold/leasehold /usr/local/bin/leasehold \
    && ln -s /opt/leasehold/leasehold-server.jar /opt/leasehold.jar \
    && leasehold --create-archive
ENV LC_ALL=C.UTF-8
ENV JAVA_BASE_OPTS_LEASEHOLD="-XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError"
# Raft, clients and HTTP.
EXPOSE 7101 7201 8080
USER 10001
ENTRYPOINT ["leasehold"]
