# docker build -t parley -f examples/deploy/Dockerfile .
# Builds the Debian package and installs it, so the image has exactly the libraries that the program links.
FROM debian:12 AS build
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY tools/setup.sh tools/container_toolchain.sh /parley/tools/
WORKDIR /parley
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates && tools/container_toolchain.sh
RUN bash -c 'set -e; source tools/setup.sh; parley_install'
COPY . /parley
RUN bash -c 'set -e; source tools/setup.sh; parley_build parley_dist' && cpack --config build/CPackConfig.cmake

FROM debian:12-slim
COPY --from=build /parley/build/parley_*.deb /tmp/
RUN apt-get update && \
    apt-get install -y --no-install-recommends /tmp/parley_*.deb && \
    ln -s /usr/bin/parley /usr/local/bin/parley && \
    rm -rf /var/lib/apt/lists/* /tmp/parley_*.deb
VOLUME /var/lib/parley
EXPOSE 7000 9100
STOPSIGNAL SIGTERM
ENTRYPOINT ["parley"]
CMD ["--help"]
