package io.quorate.config;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.AlertKeys;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.proxies.ProxyDefinition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A file with certificates that a node presents or trusts.
 *
 * @param privateKey present if the node presents the certificate
 */
public record CertificateFile(Path path, Optional<Path> privateKey) {

    /** The files of the features that the configuration turns on, each once. */
    public static List<CertificateFile> inUse(Configuration config) {
        List<CertificateFile> files = new ArrayList<>(TlsFileChecks.filesOfKeys(config));
        config.get(AlertKeys.ALERT_RECEIVERS)
                .values()
                .forEach(receiver -> receiver.caFile().map(Path::of).ifPresent(file -> files.add(ofCas(file))));
        for (ProxyDefinition proxy : config.get(ProxyKeys.PROXIES).values()) {
            files.addAll(of(proxy));
        }
        Stream.concat(
                        Stream.of(HookPoint.values()).map(config::hooks),
                        config.hookSets().values().stream().flatMap(set -> set.values().stream()))
                .flatMap(Collection::stream)
                .forEach(hook -> {
                    if (hook instanceof HookDefinition.Webhook webhook) {
                        webhook.caFile().ifPresent(file -> files.add(ofCas(file)));
                    }
                });
        return files.stream().distinct().toList();
    }

    static List<CertificateFile> of(ProxyDefinition proxy) {
        Optional<Path> key = proxy.option(ProxyDefinition.KEY_FILE).map(Path::of);
        return Stream.concat(
                        proxy.option(ProxyDefinition.CA_FILE).map(file -> ofCas(Path.of(file))).stream(),
                        proxy
                                .option(ProxyDefinition.CERT_FILE)
                                .map(file -> new CertificateFile(Path.of(file), key))
                                .stream())
                .toList();
    }

    private static CertificateFile ofCas(Path file) {
        return new CertificateFile(file, Optional.empty());
    }
}
