package io.topgun.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The operator's file. What it includes may be missing, but not unreadable: HOCON takes the one for the other. */
final class SettingsFile {
    private SettingsFile() {}

    static Config parse(Path file) {
        requireReadable(file);
        // Absolute, or what it includes would be looked for nowhere, and left out without a word.
        return ConfigFactory.parseFile(
                file.toAbsolutePath().toFile(),
                ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(new Includer(Optional.empty())));
    }

    private static void requireReadable(Path file) {
        if (!Files.isReadable(file)) {
            throw new SettingsException("Cannot read the configuration file " + file.normalize() + ": "
                    + (Files.notExists(file) ? "there is none" : "permission denied"));
        }
    }

    /** Of a file in a directory that may not be entered it is not known that it is missing. */
    private static void requireReadableOrMissing(Path included) {
        Stream.of("", ".conf", ".json", ".properties")
                .map(ending -> Path.of(included + ending))
                .filter(file -> !Files.notExists(file, LinkOption.NOFOLLOW_LINKS))
                .forEach(SettingsFile::requireReadable);
    }

    /** @param usual the library's own, which it gives before the first include */
    private record Includer(Optional<ConfigIncluder> usual) implements ConfigIncluder, ConfigIncluderFile {
        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return new Includer(Optional.of(fallback));
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            Optional.ofNullable(context.relativeTo("."))
                    .map(dir -> dir.origin().filename())
                    .ifPresent(dir -> requireReadableOrMissing(Path.of(dir).resolve(name)));
            return usual.orElseThrow().include(context, name);
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File file) {
            requireReadableOrMissing(file.toPath());
            return ConfigFactory.parseFileAnySyntax(file, context.parseOptions())
                    .root();
        }
    }
}
