# After mvn package: docker build -t reports -f src/main/deploy/Dockerfile target
FROM eclipse-temurin:25-jre-noble
COPY own-coordinator-1.jar /app.jar
USER 10001:10001
ENTRYPOINT ["java", "-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-jar", "/app.jar"]
