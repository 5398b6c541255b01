# The build context is cluster-harness/target.
FROM eclipse-temurin:17-jre
COPY cluster-harness.jar /opt/leasehold.jar
ENV LC_ALL=C.UTF-8
USER 10001
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/leasehold.jar"]
