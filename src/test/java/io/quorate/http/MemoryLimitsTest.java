package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.service.api.HraftdJson;
import io.quorate.service.api.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemoryLimitsTest {

    private final TestNode node = new TestNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private SinkQueueWithCancel<ByteString> connect(EventBuffers buffers, List<EventBuffers.Client> clients) {
        return buffers.open(ByteString.fromString("hello"), ByteString::emptyByteString, clients::add, client -> {})
                .entity()
                .getDataBytes()
                .drop(1)
                .runWith(Sink.queue(), node.system);
    }

    @Test
    void stalledClientsShareOneByteLimitAndDoNotBlockAnActiveClient() {
        EventBuffers buffers = new EventBuffers(1_000_000, HttpThreads.requestExecutor(node.system));
        List<EventBuffers.Client> clients = new ArrayList<>();
        SinkQueueWithCancel<ByteString> activeClient = connect(buffers, clients);
        for (int i = 0; i < 50; i++) {
            connect(buffers, clients);
        }

        for (int i = 0; i < 30; i++) {
            String event = i + "v".repeat(100_000);
            clients.forEach(client -> client.offer(event));
            assertThat(buffers.usedBytes()).isLessThanOrEqualTo(1_000_000);
            StringBuilder receivedText = new StringBuilder();
            while (receivedText.length() < event.length()) {
                receivedText.append(
                        TestNode.await(activeClient.pull()).orElseThrow().utf8String());
            }
            assertThat(receivedText.toString()).isEqualTo(event);
        }

        assertThat(buffers.usedBytes()).isZero();
        assertThat(clients.stream().filter(client -> client.offer("more"))).containsExactly(clients.get(0));
    }

    @Test
    void requestBodiesCountAgainstTheMemoryBudgetUntilTheResponseIsReady() {
        BodyBudget budget = new BodyBudget(node.system, 1_000);
        ByteString chunk = ByteString.fromString("x".repeat(200));
        HttpRequest fixedLengthRequest = HttpRequest.POST("/").withEntity("x".repeat(600));
        HttpRequest chunkedRequest = fixedLengthRequest.withEntity(HttpEntities.createChunked(
                ApiResponse.JSON, Source.repeat(chunk).take(5)));
        CompletableFuture<Integer> pendingResponse = new CompletableFuture<>();
        budget.read(fixedLengthRequest, 1_000, body -> pendingResponse);

        for (HttpRequest request : List.of(fixedLengthRequest, chunkedRequest)) {
            assertThatThrownBy(() -> readBodySize(budget, request, 1_000)).hasRootCauseInstanceOf(LogUnavailable.class);
            assertThatThrownBy(() -> readBodySize(budget, request, 300))
                    .hasRootCauseInstanceOf(RequestBodies.TooLong.class);
        }
        pendingResponse.complete(0);
        assertThat(readBodySize(budget, chunkedRequest, 1_000)).isEqualTo(1_000);
    }

    private static int readBodySize(BodyBudget budget, HttpRequest request, int maxBytes) {
        return TestNode.await(budget.read(request, maxBytes, body -> CompletableFuture.completedFuture(body.size())));
    }

    @Test
    void largeListingsAreStreamedIntactAndOnlyAFewAtATime() {
        for (String key : List.of("a", "b", "c")) {
            node.send(HttpRequest.POST("/hraftd/key").withEntity("{\"" + key + "\":\"" + "v".repeat(200_000) + "\"}"));
        }
        for (int limit = 0; limit < 20; limit++) {
            assertThat(node.get("/hraftd/list?limit=" + limit).body().getBytes(StandardCharsets.UTF_8))
                    .isEqualTo(Json.bytes(HraftdJson.list(node.log.state().keyValues(), "", limit)));
        }
        assertThat(IntStream.range(0, 12)
                        .map(attempt -> node.sendRaw(HttpRequest.GET("/hraftd/list"))
                                .status()
                                .intValue()))
                .startsWith(200)
                .contains(503);
        assertThat(node.get("/hraftd/list?prefix=a").status()).isEqualTo(200);
    }
}
