package io.quorate.setup;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.HookKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Lets the nodes rebuild MariaDB servers with the shipped copy hook, once an operator has put SSH files into the set-up folder. */
public record SshCopies(SetupFolder folder) {

    private static final String KEY = "ssh-key";
    private static final String KNOWN_HOSTS = "known-hosts";
    private static final List<String> FILES = List.of(KEY, KNOWN_HOSTS);

    private static final String HOOK = "COPY_SSH='ssh -l root -i /etc/quorate/" + KEY + " -o IdentitiesOnly=yes"
            + " -o UserKnownHostsFile=/etc/quorate/" + KNOWN_HOSTS + " -o BatchMode=yes --'"
            + " /usr/share/quorate/conf/hooks/copy-mariadb";

    public List<Path> missingFiles() {
        return FILES.stream()
                .map(folder.root()::resolve)
                .filter(file -> !Files.isRegularFile(file))
                .toList();
    }

    /** Gives every node the files, and the hook unless it has one. */
    public FileChanges.Result save() throws IOException {
        FileChanges changes = new FileChanges(folder);
        for (String node : folder.nodes()) {
            for (String name : FILES) {
                changes.put(
                        folder.nodeFiles(node).resolve(name),
                        Files.readAllBytes(folder.root().resolve(name)));
            }
            if (folder.requireValid(node).hooks(HookPoint.COPY).isEmpty()) {
                Path file = folder.configuration(node);
                changes.put(
                        file,
                        ConfigText.read(file)
                                .with(HookKeys.COPY_PROCESSES, List.of(HOOK))
                                .text());
            }
        }
        return changes.write();
    }
}
