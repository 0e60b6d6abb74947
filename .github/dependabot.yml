version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/checker/example", "/docs/examples"]
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
        # Each update of JGroups needs the comparison of sources that pom.xml describes.
        exclude-patterns: ["org.jgroups:jgroups"]
    ignore:
      # The log store relies on the file layout of this version.
      - dependency-name: org.mapdb:*
      # From version 5 on, Liquibase is not open source.
      - dependency-name: org.liquibase:*
        update-types: [version-update:semver-major]
      # Later versions do not run on JDK 17.
      - dependency-name: com.google.errorprone:error_prone_core
        versions: [">= 2.43"]
      # On JDK 25, later versions refuse the google-java-format that JDK 17 needs.
      - dependency-name: com.diffplug.spotless:spotless-maven-plugin
        versions: [">= 3.10"]
  - package-ecosystem: npm
    directory: /lock-service/clients/node
    schedule:
      interval: weekly
    groups:
      tools:
        patterns: ["*"]
    ignore:
      # The types are those of the oldest Node.js that the client supports.
      - dependency-name: "@types/node"
        update-types: [version-update:semver-major]
      # typescript-eslint does not support later versions.
      - dependency-name: typescript
        versions: [">= 6.1"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
