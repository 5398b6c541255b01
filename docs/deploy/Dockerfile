# The build context is cluster-harness/server/target.
FROM eclipse-temurin:17-jre-noble
COPY leasehold leasehold-server.jar /opt/leasehold/
RUN ln -s /opt/leasehold/leasehold /usr/local/bin/leasehold \
    && ln -s /opt/leasehold/leasehold-server.jar /opt/leasehold.jar \
    && leasehold --create-archive
ENV LC_ALL=C.UTF-8
ENV JAVA_BASE_OPTS_LEASEHOLD="-XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError"
USER 10001
ENTRYPOINT ["leasehold"]
