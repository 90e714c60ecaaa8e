# A node in a container, of the programs that `make release` leaves in dist/:
#
#	docker build -f packaging/Dockerfile -t eau2 dist
#	docker run -p 127.0.0.1:3282:3282 -v eau2:/data eau2 --insecure
#
# Further flags replace those below. Without --insecure the node wants keys and certificates: see
# docs/operations.md.
FROM gcr.io/distroless/static-debian12:nonroot
ARG TARGETARCH
COPY --from=busybox:musl /bin/wget /usr/bin/wget
COPY linux-${TARGETARCH}/eau2sh /usr/bin/eau2sh
COPY linux-${TARGETARCH}/THIRD_PARTY_NOTICES /usr/share/doc/eau2/
USER 65532:65532
WORKDIR /data
VOLUME /data
EXPOSE 3282 3283
# Without -Y off a proxy of the environment would be asked.
HEALTHCHECK --start-period=1m CMD ["wget", "-Y", "off", "-q", "-O", "/dev/null", "http://127.0.0.1:8080/healthz"]
ENTRYPOINT ["eau2sh", "serve", "--dir", "/data", "--listen", "0.0.0.0:3282", "--advertise", "127.0.0.1", "--http", "127.0.0.1:8080"]
