package io.quorate.http.auth;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.SslSessionInfo;
import io.quorate.http.HttpsSettings;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Checks that a client certificate belongs to one of the allowed organizational units. */
public final class OrganizationalUnitCheck {

    private static final HttpResponse NO_TLS = unauthorizedResponse("No TLS");
    private static final HttpResponse INVALID_UNIT = unauthorizedResponse("Invalid OU");

    private final Optional<HttpsSettings.OrganizationalUnits> units;
    private final String statusPath;

    /** @param statusPath needs no certificate unless {@code StatusOUVerify} is set */
    public OrganizationalUnitCheck(Optional<HttpsSettings.OrganizationalUnits> units, String statusPath) {
        this.units = units;
        this.statusPath = statusPath;
    }

    private static HttpResponse unauthorizedResponse(String reason) {
        return HttpResponse.create()
                .withStatus(401)
                .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, reason + "\n"));
    }

    /** The error response, or empty if the request may proceed. */
    public Optional<HttpResponse> refusalResponse(HttpRequest request, String path) {
        if (units.isEmpty() || (path.equals(statusPath) && !units.get().appliesToStatusEndpoint())) {
            return Optional.empty();
        }
        Optional<X509Certificate> clientCertificate =
                request.getAttribute(AttributeKeys.sslSession).flatMap(OrganizationalUnitCheck::verifiedCertificate);
        if (clientCertificate.isEmpty()) {
            return Optional.of(NO_TLS);
        }
        return hasAllowedUnit(clientCertificate.get(), units.get()) ? Optional.empty() : Optional.of(INVALID_UNIT);
    }

    /** The client's own certificate; the handshake has verified its chain. */
    private static Optional<X509Certificate> verifiedCertificate(SslSessionInfo session) {
        try {
            Certificate[] chain = session.getSession().getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate leaf ? Optional.of(leaf) : Optional.empty();
        } catch (javax.net.ssl.SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private static boolean hasAllowedUnit(X509Certificate certificate, HttpsSettings.OrganizationalUnits units) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(rdn -> rdn.getType().equalsIgnoreCase("OU"))
                            .map(Rdn::getValue)
                            .anyMatch(unit -> units.allowedNames().contains(unit.toString()));
        } catch (InvalidNameException e) {
            return false;
        }
    }
}
