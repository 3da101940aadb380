# syntax=docker/dockerfile:1
# One node. From the root of the repository: docker build -f deploy/Dockerfile -t topgun .

FROM node:20-slim AS page
WORKDIR /src/browser-sdk
COPY browser-sdk/package.json browser-sdk/package-lock.json ./
RUN npm ci --no-audit --no-fund
COPY browser-sdk ./
RUN npm run build

FROM maven:3.9-eclipse-temurin-25 AS node
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/m2 \
    mvn --batch-mode --no-transfer-progress --quiet -Dmaven.repo.local=/m2 \
    -pl node -am -Dmaven.test.skip=true -Dlint.skip package

FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 --home-dir /var/lib/topgun --create-home --shell /usr/sbin/nologin topgun
COPY --from=node /src/node/target/lib /opt/topgun/lib
COPY --from=node /src/node/target/topgun-node-*.jar /opt/topgun/lib/
COPY --chmod=755 deploy/topgun deploy/archive-classes.sh /opt/topgun/bin/
# On the JDK's own archive, which a JRE may lack; for heaps under 32 GB, whatever memory the builder has.
# An image without it only starts more slowly.
RUN export JDK_JAVA_OPTIONS=-Xmx1g && java -XX:+UseG1GC -XX:+UseCompactObjectHeaders -Xshare:dump \
    && timeout 600 /opt/topgun/bin/topgun archive-classes || true
COPY --from=page /src/browser-sdk/page/dist /opt/topgun/page
COPY deploy/topgun.conf /etc/topgun/topgun.conf
# COPY keeps the modes of the checkout, which may be for its owner only.
RUN chmod -R a+rX /etc/topgun /opt/topgun/page
ENV TOPGUN_HTTP_HOST=0.0.0.0
# By its number: where Kubernetes asks for runAsNonRoot a name tells it nothing.
USER 10001
WORKDIR /var/lib/topgun
VOLUME /var/lib/topgun
EXPOSE 8080
ENTRYPOINT ["/opt/topgun/bin/topgun"]
CMD ["start", "--config", "/etc/topgun/topgun.conf"]
