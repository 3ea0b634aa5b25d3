# The Rekindle image: worker, server, agent and CLI.
#
#   docker build -f deploy/image/Dockerfile -t registry.example.com/rekindle:VERSION .
#
# Debian, because Temporal's native library needs glibc. The digests are the multi-platform ones of Node 24.21.0 and 24.22.2 from
# docker-library/repo-info. Update them with each release to get security fixes.
ARG BUILDER=node:24-bookworm@sha256:3d27e5c11e5786e309ec3e03f93ae536eb36e6e5eb3714d5eb3300a36157add0
ARG NODE=node:24-bookworm-slim@sha256:01d566e8d94d8c619591d78652babfccd3c6992a3dffa9ed5ab39e11cf6c70e9

FROM ${BUILDER} AS build
WORKDIR /source
COPY package.json package-lock.json ./
COPY bin/prepare.js bin/
RUN npm ci --no-audit --no-fund
COPY . .
RUN npm pack --pack-destination /tmp && mkdir /package && tar -xzf /tmp/rekindle-*.tgz -C /package --strip-components=1
# Unbundled dependencies, pinned by the lock file and listed in sbom.json. dist/bom.json lists the bundled ones.
WORKDIR /package
RUN cp /source/package-lock.json . \
  && npm ci --omit=dev --ignore-scripts --no-audit --no-fund \
  && npm pkg delete devDependencies \
  && npm sbom --sbom-format=cyclonedx > sbom.json \
  && find node_modules/@temporalio/core-bridge/releases -mindepth 1 -maxdepth 1 ! -name "$(uname -m)-unknown-linux-gnu" -exec rm -r {} +

FROM ${NODE}
# Nothing is installed or built in a running container. /var/lib/dpkg/status stays for vulnerability scanners, and /bin/sh for the agent's DaemonSet.
RUN rm -rf /usr/local/lib/node_modules /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/corepack /usr/local/bin/yarn* /opt/yarn* \
  /usr/bin/apt /usr/bin/apt-* /usr/lib/apt /usr/bin/dpkg /usr/bin/dpkg-* /usr/sbin/dpkg-* /usr/lib/dpkg /usr/libexec/dpkg
# The slim image has no CA certificates, and Temporal's library uses the system trust store.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build --chown=root:root /package /opt/rekindle
# The user has no entry in /etc/passwd, where Node would look for its home.
ENV NODE_ENV=production HOME=/tmp
# Returns freed memory to the operating system: see docs/sizing.md.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072 NODE_OPTIONS=--max-semi-space-size=4
USER 10001:10001
WORKDIR /tmp
ENTRYPOINT ["node", "--", "/opt/rekindle/bin/rekindle.js"]
CMD ["worker"]
