package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.settings.Features;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.TopologyKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests overlays: extra configuration files that a reload request applies on top of the regular files. */
class OverlaysTest {

    private final Path directory;
    private final ConfigFiles files;

    OverlaysTest(@TempDir Path directory) {
        this.directory = directory;
        this.files = new ConfigFiles(directory);
    }

    private String write(String name, String json) {
        files.write(name, json.replace('\'', '"'));
        return directory.resolve(name).toString();
    }

    private LiveConfiguration loadLiveConfiguration(String json) {
        String mainFile = write("conf/main.json", json);
        return new LiveConfiguration(
                files.load(mainFile).configuration().orElseThrow(),
                () -> files.load(mainFile),
                Features.configEnvironment());
    }

    private static String userAndReadOnly(LiveConfiguration liveConfiguration) {
        return liveConfiguration.current().get(TopologyKeys.MYSQL_TOPOLOGY_USER) + " "
                + liveConfiguration.current().get(HttpSecurityKeys.READ_ONLY);
    }

    @Test
    void reloadWithoutAnOverlayRevertsOnlyKeysThatTheRegularFilesSet() throws IOException {
        LiveConfiguration liveConfiguration = loadLiveConfiguration("{'MySQLTopologyUser': 'a'}");
        String overlay = write("conf/more/x.json", "{'MySQLTopologyUser': 'b', 'ReadOnly': true}");
        liveConfiguration.reload(Optional.of(overlay));
        assertThat(userAndReadOnly(liveConfiguration)).isEqualTo("b true");

        Files.delete(Path.of(overlay));
        liveConfiguration.reload(Optional.empty());
        assertThat(userAndReadOnly(liveConfiguration)).isEqualTo("a true");

        write("conf/main.json", "{}");
        liveConfiguration.reload(Optional.empty());
        assertThat(userAndReadOnly(liveConfiguration)).isEqualTo(" true");
    }

    @Test
    void aRefusedOverlayDoesNotAffectLaterReloads() {
        LiveConfiguration liveConfiguration = loadLiveConfiguration("{'MySQLTopologyUser': 'a'}");
        assertThat(liveConfiguration.reload(Optional.of(write("conf/x.json", "{'ReadOnly': true, 'Debug': 5}"))))
                .isInstanceOf(Reconfiguration.Refused.class);
        assertThat(liveConfiguration.reload(Optional.empty())).isInstanceOf(Reconfiguration.Accepted.class);
        assertThat(userAndReadOnly(liveConfiguration)).isEqualTo("a false");
    }

    @Test
    void overlayMustBeAJsonFileInAnAllowedDirectory() throws IOException {
        LiveConfiguration liveConfiguration = loadLiveConfiguration("{}");
        String fileOutsideAllowedDirectory = write("conf2/x.json", "{}");
        Path link = Files.createSymbolicLink(directory.resolve("conf/link.json"), Path.of(fileOutsideAllowedDirectory));
        liveConfiguration.reload(
                Optional.of(write("conf/widen.json", "{'ReloadConfigDirectories': ['" + directory + "']}")));

        assertThat(List.of(
                        fileOutsideAllowedDirectory,
                        link.toString(),
                        directory + "/conf/../conf2/x.json",
                        directory + "/conf",
                        directory + "/conf/absent",
                        "a\0b",
                        write("conf/key", "hunter2")))
                .allSatisfy(name -> assertThat(liveConfiguration.reload(Optional.of(name)))
                        .isInstanceOf(Reconfiguration.Refused.class)
                        .asString()
                        .doesNotContain("hunter2"));
    }

    @Test
    void reloadConfigDirectoriesReplacesTheDefaultDirectories() {
        assertThat(loadLiveConfiguration("{'ReloadConfigDirectories': ['" + directory + "/other']}")
                        .reload(Optional.of(write("other/x.json", "{}"))))
                .isInstanceOf(Reconfiguration.Accepted.class);
        assertThat(loadLiveConfiguration("{'ReloadConfigDirectories': []}")
                        .reload(Optional.of(write("conf/x.json", "{}"))))
                .isInstanceOf(Reconfiguration.Refused.class);
    }
}
