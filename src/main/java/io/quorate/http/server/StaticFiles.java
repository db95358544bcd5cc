package io.quorate.http.server;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.ApiHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the web UI from {@code /web/} on the class path, and reads each file only once. Browsers revalidate on every
 * load, so an upgrade is visible immediately.
 */
final class StaticFiles {

    private static final Map<String, ContentType> CONTENT_TYPES = Map.ofEntries(
            Map.entry("html", ContentTypes.TEXT_HTML_UTF8),
            Map.entry("css", MediaTypes.TEXT_CSS.toContentType(HttpCharsets.UTF_8)),
            Map.entry("js", MediaTypes.APPLICATION_JAVASCRIPT.toContentType(HttpCharsets.UTF_8)),
            Map.entry("json", ContentTypes.APPLICATION_JSON),
            Map.entry("svg", MediaTypes.IMAGE_SVG_XML.toContentType()),
            Map.entry("png", MediaTypes.IMAGE_PNG.toContentType()),
            Map.entry("ico", MediaTypes.IMAGE_X_ICON.toContentType()),
            Map.entry("txt", ContentTypes.TEXT_PLAIN_UTF8));
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private record StaticFile(ApiResponse apiResponse, String etag) {}

    private final Map<String, Optional<StaticFile>> files = new ConcurrentHashMap<>();
    private final String urlPrefix;

    StaticFiles(String urlPrefix) {
        this.urlPrefix = urlPrefix;
    }

    /** @param path the decoded path elements after the URL prefix */
    ApiResponse serve(HttpRequest request, List<String> path) {
        boolean isRead =
                request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
        if (!isRead) {
            return ApiHandler.notFound();
        }
        if (path.isEmpty()) {
            return serveFile(request, "index.html");
        }
        if (!path.get(0).equals("web")) {
            return ApiHandler.notFound();
        }
        Optional<String> page = OrchestratorLinks.route(
                path.subList(1, path.size()), request.getUri().rawQueryString().orElse(""));
        if (page.isPresent()) {
            return redirect("/#/" + page.get());
        }
        String name = String.join("/", path.subList(1, path.size()));
        return isOrchestratorPage(name) ? redirectToIndex() : serveFile(request, name);
    }

    /**
     * Whether the name looks like a page of orchestrator's web interface rather than a file. Those pages have no file
     * name extension.
     */
    private static boolean isOrchestratorPage(String name) {
        return name.indexOf('.', name.lastIndexOf('/') + 1) < 0;
    }

    ApiResponse redirectToIndex() {
        return redirect("/");
    }

    private ApiResponse redirect(String path) {
        return ApiResponse.raw(
                HttpResponse.create().withStatus(302).addHeader(RawHeader.create("Location", urlPrefix + path)));
    }

    private ApiResponse serveFile(HttpRequest request, String name) {
        Optional<StaticFile> file = readCached(name);
        if (file.isEmpty()) {
            return ApiHandler.notFound();
        }
        String ifNoneMatch =
                request.getHeader("If-None-Match").map(HttpHeader::value).orElse("");
        return ifNoneMatch.contains(file.get().etag())
                ? notModified(file.get().etag())
                : file.get().apiResponse();
    }

    private static ApiResponse notModified(String etag) {
        return ApiResponse.raw(HttpResponse.create().withStatus(304).addHeader(RawHeader.create("ETag", etag)));
    }

    /**
     * Returns the file from the cache, or reads it. Missing files are not cached, because clients can request any
     * number of names that do not exist.
     */
    private Optional<StaticFile> readCached(String name) {
        Optional<StaticFile> cachedFile = files.get(name);
        if (cachedFile != null) {
            return cachedFile;
        }
        Optional<StaticFile> loadedFile = read(name);
        if (loadedFile.isPresent()) {
            files.put(name, loadedFile);
        }
        return loadedFile;
    }

    private static Optional<StaticFile> read(String name) {
        ContentType type = CONTENT_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || name.contains("..") || name.contains("\\") || name.contains("//")) {
            return Optional.empty();
        }
        try (InputStream in = StaticFiles.class.getResourceAsStream(resourcePath(name))) {
            if (in == null) {
                return Optional.empty();
            }
            byte[] content = in.readAllBytes();
            String etag = '"' + digest(content) + '"';
            return Optional.of(new StaticFile(ApiResponse.raw(response(type, content, etag)), etag));
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read /web/" + name + " from the class path", e);
        }
    }

    /**
     * Returns the file's location on the class path. The tree layout library d3-hierarchy comes from its WebJar, whose
     * paths contain the library's version.
     */
    private static String resourcePath(String name) throws IOException {
        if (!name.equals("lib/d3-hierarchy.js")) {
            return "/web/" + name;
        }
        Properties webJar = new Properties();
        try (InputStream in =
                StaticFiles.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/d3-hierarchy/pom.properties")) {
            if (in == null) {
                throw new IOException("the d3-hierarchy WebJar is not on the class path");
            }
            webJar.load(in);
        }
        return "/META-INF/resources/webjars/d3-hierarchy/" + webJar.getProperty("version")
                + "/dist/d3-hierarchy.min.js";
    }

    private static HttpResponse response(ContentType type, byte[] content, String etag) {
        return HttpResponse.create()
                .addHeader(RawHeader.create("ETag", etag))
                .addHeader(RawHeader.create("Cache-Control", "no-cache"))
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .addHeader(RawHeader.create("Content-Security-Policy", CONTENT_SECURITY_POLICY))
                .withEntity(HttpEntities.create(type, content));
    }

    private static String digest(byte[] content) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(content);
            return HexFormat.of().formatHex(hash, 0, 12);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every JVM must provide it", e);
        }
    }
}
