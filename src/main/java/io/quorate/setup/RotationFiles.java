package io.quorate.setup;

import io.quorate.config.Configuration;
import io.quorate.config.CredentialSets;
import io.quorate.config.FileErrors;
import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/** What the set-up folder holds about the rotation of one account's password. */
public record RotationFiles(SetupFolder folder, MySqlAccount account) {

    /**
     * The first node's configuration.
     *
     * @throws IllegalArgumentException if a new password in the nodes' files would not reach every use of the account
     */
    public Configuration requireRotatable() throws IOException {
        List<String> nodes = folder.nodes();
        Configuration first = folder.requireValid(nodes.get(0));
        String user = first.get(account.userKey());
        for (String node : nodes) {
            Configuration config = folder.requireValid(node);
            require(
                    !user.isEmpty() && config.get(account.userKey()).equals(user),
                    "set the same " + account.userKey() + " on every node");
            require(
                    Files.exists(passwordFile(node))
                            && Secret.of(FileErrors.readText(passwordFile(node)).strip())
                                    .equals(config.get(account.passwordKey())),
                    notFromFile(node));
            require(
                    !config.get(TopologyKeys.REPLICATION_USER).equals(config.get(TopologyKeys.MYSQL_TOPOLOGY_USER)),
                    "ReplicationUser and MySQLTopologyUser name the same account; give replication its own");
            require(
                    !CredentialSets.accounts(config, (name, password) -> name).containsValue(user),
                    "an entry of CredentialSets uses the account " + user + " too; give that entry another user");
            require(
                    !config.get(BackendKeys.MYSQL_ORCHESTRATOR_USER).equals(user),
                    "the backend uses the account " + user + " too; give MySQLOrchestratorUser its own");
            require(
                    account != MySqlAccount.REPLICATION
                            || config.get(TopologyKeys.REPLICATION_CREDENTIALS_QUERY)
                                    .isEmpty(),
                    "ReplicationCredentialsQuery overrides ReplicationPassword; remove the query");
        }
        return first;
    }

    private String notFromFile(String node) {
        return folder.configuration(node) + " must take " + account.passwordKey() + " from ${file:/etc/quorate/"
                + account.fileName + "}";
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException("cannot rotate the " + account.label() + " password: " + problem);
        }
    }

    /** The new password of a rotation that has begun, even if it has been cancelled. */
    public Optional<Secret> pendingPassword() throws IOException {
        if (!Files.exists(pendingFile())) {
            return Optional.empty();
        }
        String password = FileErrors.readText(pendingFile()).strip();
        require(password.matches("[\\w-]{32}"), pendingFile() + " is damaged; restore it from a backup");
        return Optional.of(Secret.of(password));
    }

    /** Generates the new password. It is on disk before any server knows it. */
    public Secret begin() throws IOException {
        String password = NewInstallation.newPassword();
        deleteProgress();
        write(pendingFile(), password + "\n");
        return Secret.of(password);
    }

    /** The password that the nodes' files had before the rotation. Empty if they have kept it, or if it was not saved. */
    public Optional<Secret> replacedPassword() throws IOException {
        return Files.exists(replacedFile())
                ? Optional.of(Secret.of(FileErrors.readText(replacedFile()).strip()))
                : Optional.empty();
    }

    /** Saves the password to which a cancellation returns. */
    public void keepReplacedPassword(Secret password) throws IOException {
        write(replacedFile(), password.reveal() + "\n");
    }

    public boolean isCancelled() {
        return Files.exists(pendingFile()) && Files.exists(cancelledFile());
    }

    /** From now on, a channel counts as switched once it has the earlier password again. */
    public void cancel() throws IOException {
        if (!isCancelled()) {
            Files.deleteIfExists(channelsFile());
            write(cancelledFile(), "");
        }
    }

    private void write(Path file, String content) throws IOException {
        FileChanges files = new FileChanges(folder);
        files.put(file, content);
        files.write();
    }

    /** Writes the password to every node's folder. */
    public FileChanges.Result giveToNodes(Secret password) throws IOException {
        FileChanges files = new FileChanges(folder);
        folder.nodes().forEach(node -> files.put(passwordFile(node), password.reveal() + "\n"));
        FileChanges.Result result = files.write();
        for (String node : folder.nodes()) {
            require(folder.requireValid(node).get(account.passwordKey()).equals(password), notFromFile(node));
        }
        return result;
    }

    public Path passwordFile(String node) {
        return folder.nodeFiles(node).resolve(account.fileName);
    }

    /** The channels that have been given the new password. MariaDB cannot show a channel's password. */
    public List<String> switchedChannels() throws IOException {
        return Files.exists(channelsFile())
                ? FileErrors.readText(channelsFile()).lines().toList()
                : List.of();
    }

    public void addSwitchedChannel(String line) throws IOException {
        // The leading line break ends a line that an interruption has cut short.
        Files.writeString(channelsFile(), "\n" + line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public void end() throws IOException {
        Files.delete(pendingFile());
        deleteProgress();
    }

    private void deleteProgress() throws IOException {
        for (Path file : List.of(channelsFile(), replacedFile(), cancelledFile())) {
            Files.deleteIfExists(file);
        }
    }

    private Path replacedFile() {
        return pendingFile().resolveSibling("old-" + account.fileName);
    }

    private Path cancelledFile() {
        return pendingFile().resolveSibling(account.label() + "-cancelled");
    }

    private Path pendingFile() {
        return folder.root().resolve("rotation").resolve(account.fileName);
    }

    private Path channelsFile() {
        return pendingFile().resolveSibling(account.label() + "-channels");
    }
}
