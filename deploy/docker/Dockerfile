# The image of a Gregor broker. Build it with `npm run image`, which stages a production install in deploy/docker/stage,
# so that the Docker build needs no package registry.
# Direct I/O and sendfile need Node 26, which `npm start` also uses.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
ENV NODE_ENV=production
COPY deploy/docker/stage /opt/gregor
RUN ln -s /opt/gregor/node_modules/.bin/gregor /usr/local/bin/gregor \
 && mkdir -p /var/lib/gregor /var/lib/gregor-files /etc/gregor \
 && chown -R 1000:1000 /var/lib/gregor /var/lib/gregor-files
USER 1000:1000
VOLUME /var/lib/gregor
EXPOSE 9092 19092 9644
STOPSIGNAL SIGTERM
# The check uses http.get, because loading fetch would triple its CPU time. A failed connection exits with code 1.
HEALTHCHECK --interval=5s --timeout=3s --start-period=20s \
  CMD ["node", "-e", "http.get('http://127.0.0.1:9644/healthz', (response) => process.exit(response.statusCode === 200 ? 0 : 1))"]
ENTRYPOINT ["gregor"]
CMD ["server", "/etc/gregor/server.properties"]
