package io.quorate.http;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The HTTPS settings for the main listener and for requests to other nodes. The organizational units are present only
 * if client certificates are requested ({@code UseMutualTLS}).
 *
 * @param certificate the certificate and its chain, as PEM ({@code SSLCertFile})
 * @param privateKey the certificate's key, as PEM ({@code SSLPrivateKeyFile})
 * @param caFile the CAs of clients and other nodes, as PEM; empty for the system's trust store ({@code SSLCAFile})
 * @param skipsVerification accepts any certificate from other nodes ({@code SSLSkipVerify})
 */
public record HttpsSettings(
        Path certificate,
        Path privateKey,
        Optional<Path> caFile,
        boolean skipsVerification,
        Optional<OrganizationalUnits> organizationalUnits) {

    /**
     * @param allowedNames a client certificate must have one of these organizational units ({@code SSLValidOUs})
     * @param appliesToStatusEndpoint whether the status endpoint also requires a certificate ({@code StatusOUVerify})
     */
    public record OrganizationalUnits(List<String> allowedNames, boolean appliesToStatusEndpoint) {
        public OrganizationalUnits {
            allowedNames = List.copyOf(allowedNames);
        }
    }
}
