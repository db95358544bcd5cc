package io.quorate.setup;

import io.quorate.config.Configuration;
import io.quorate.config.FileErrors;
import io.quorate.config.NodeAddress;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Changes a {@link SetupFolder} that {@link NewInstallation} has written. */
public record Installation(SetupFolder folder) {

    /** Gives every node a new certificate, and every proxy that needs one. */
    public FileChanges.Result renew(List<String> addedNames, Instant now) throws IOException, GeneralSecurityException {
        List<String> nodes = folder.nodes();
        FileChanges files = new FileChanges(folder);
        NodeCertificates certificates = NodeCertificates.read(folder, now, files);
        for (String node : nodes) {
            certificates.renew(node, addedNames, files);
        }
        ProxyCertificates.renew(certificates, files);
        return files.write();
    }

    /**
     * Copies the first node's folder for a new node. The new node is not listed in {@code RaftNodes} and asks the
     * members to admit it, so new nodes can never form a second Raft cluster.
     */
    public FileChanges.Result add(NodeName node, List<String> addedNames, Instant now)
            throws IOException, GeneralSecurityException {
        List<String> members = folder.nodes();
        String model = members.get(0);
        Configuration modelConfiguration = folder.requireValid(model);
        if (members.contains(node.host()) || isListed(node, modelConfiguration)) {
            throw new IllegalArgumentException(node.host() + " is already a node. To replace its host, copy "
                    + folder.node(node.host()) + " to the new host");
        }
        for (Key<String> key : List.of(RaftKeys.NODE_ID, RaftKeys.HTTP_ADVERTISE)) {
            if (modelConfiguration.isExplicitlySet(key)) {
                throw new IllegalArgumentException(
                        folder.configuration(model) + " sets " + key
                                + ", which a new node cannot share. Remove the key, add the node, and set the key in both files");
            }
        }
        FileChanges files = new FileChanges(folder);
        try (Stream<Path> modelFiles = Files.walk(folder.nodeFiles(model))) {
            for (Path file : modelFiles.filter(Files::isRegularFile).toList()) {
                Path name = folder.nodeFiles(model).relativize(file);
                files.put(folder.nodeFiles(node.host()).resolve(name), Files.readAllBytes(file));
            }
        }
        NodeCertificates certificates = NodeCertificates.read(folder, now, files);
        List<String> names = certificates.extraNames(model);
        names.addAll(addedNames);
        certificates.create(node.host(), names, files);
        List<String> memberUrls =
                members.stream().map(host -> new NodeName(host, "").url()).toList();
        // Written last, because a folder without a configuration is not a node and can be added again.
        files.put(
                folder.configuration(node.host()),
                ConfigText.read(folder.configuration(model))
                        .with(RaftKeys.RAFT_ADVERTISE, node.address())
                        .with(RaftKeys.RAFT_BIND, node.bindAddress())
                        .with(RaftKeys.DATA_CENTER, node.dataCenter())
                        .with(RaftKeys.RAFT_JOIN, memberUrls)
                        .text());
        if (Files.exists(folder.adminEnvironment())) {
            files.put(
                    folder.adminEnvironment(),
                    FileErrors.readText(folder.adminEnvironment())
                            .replaceFirst(
                                    "(?m)^(export QUORATE_API='.*)'$",
                                    "$1 " + Matcher.quoteReplacement(node.url()) + "'"));
        }
        return files.write();
    }

    private static boolean isListed(NodeName node, Configuration configuration) {
        return configuration.get(RaftKeys.RAFT_NODES).stream()
                .flatMap(entry -> NodeAddress.parseWithOptionalNodeId(entry, 0).stream())
                .anyMatch(address -> address.host().equals(node.host()));
    }
}
