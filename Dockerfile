# Steno as an image: Debian 12 with the package in it, for an ordinary user on a read-only root.
#
#   docker build -t steno https://HOST/steno.git               from the source, which takes a while
#   docker build -t steno --build-context package=build .      from the package in build/
# Docker leaves .git out of the former, and `steno version` then knows no commit, unless it is given
# --build-arg BUILDKIT_CONTEXT_KEEP_GIT_DIR=1.
#
#   docker run --rm -it steno demo
#   docker run -v steno:/var/lib/steno -p 5433:5433 steno start-single-node --insecure --sql=:5433
FROM debian:12-slim AS build
COPY . /source
RUN /source/tools/package

FROM scratch AS package
COPY --from=build /source/build/steno_*.deb /

FROM debian:12-slim
# `steno restore --database` runs pg_dump and psql.
RUN --mount=type=bind,from=package,target=/package \
    apt-get update && \
    apt-get install -y --no-install-recommends /package/steno_*.deb postgresql-client && \
    rm -rf /var/lib/apt/lists/* /var/cache/apt /var/log/apt /var/log/dpkg.log && \
    install -d -o 10001 -g 10001 -m 0700 /var/lib/steno
ENV STENO_STORE=/var/lib/steno/data
USER 10001:10001
ENTRYPOINT ["steno"]
