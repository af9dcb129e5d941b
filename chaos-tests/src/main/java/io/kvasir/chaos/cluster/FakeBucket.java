package io.kvasir.chaos.cluster;

import static io.kvasir.chaos.cluster.HttpEndpoint.response;
import static io.netty.handler.codec.http.HttpResponseStatus.INTERNAL_SERVER_ERROR;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_IMPLEMENTED;
import static io.netty.handler.codec.http.HttpResponseStatus.NO_CONTENT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;

import com.google.common.xml.XmlEscapers;
import io.kvasir.archive.store.ObjectStore;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/// The part of S3's protocol that archives use, for one bucket. It checks no signatures.
///
/// @param breaks whether the next response is lost or truncated, after its request took effect
public record FakeBucket(ObjectStore store, BooleanSupplier breaks) {
    /// Far below S3's 1,000, so that a short run has listings of several pages.
    private static final int PAGE_KEYS = 20;

    public FullHttpResponse handle(FullHttpRequest request) {
        try {
            FullHttpResponse response = perform(request);
            return breaks.getAsBoolean() ? broken(response) : response;
        } catch (NoSuchFileException e) {
            return error(NOT_FOUND, "NoSuchKey");
        } catch (IOException e) {
            return error(SERVICE_UNAVAILABLE, "ServiceUnavailable");
        }
    }

    private FullHttpResponse perform(FullHttpRequest request) throws IOException {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        String key = uri.path().replaceFirst("/[^/]*/?", "");
        return switch (request.method().name()) {
            case "GET" ->
                    key.isEmpty()
                            ? list(name ->
                                    uri.parameters().getOrDefault(name, List.of("")).getFirst())
                            : response(OK, store.get(key, Integer.MAX_VALUE));
            case "PUT" -> {
                store.put(key, ByteBufUtil.getBytes(request.content()));
                yield response(OK, "");
            }
            case "DELETE" -> {
                store.delete(key);
                yield response(NO_CONTENT, "");
            }
            default -> error(NOT_IMPLEMENTED, "NotImplemented");
        };
    }

    private FullHttpResponse list(UnaryOperator<String> parameter) throws IOException {
        String prefix = parameter.apply("prefix");
        String delimiter = parameter.apply("delimiter");
        TreeMap<String, String> all = new TreeMap<>();
        for (ObjectStore.Entry entry : store.list(prefix)) {
            String key = entry.key();
            int end = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
            if (end < 0) {
                String details = tag("Size", entry.bytes());
                all.put(key, "<Contents>" + tag("Key", key) + details + "</Contents>");
            } else {
                String name = key.substring(0, end + delimiter.length());
                all.put(name, "<CommonPrefixes>" + tag("Prefix", name) + "</CommonPrefixes>");
            }
        }
        var rest = all.tailMap(parameter.apply("continuation-token"), /* inclusive= */ true);
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        xml.append(tag("IsTruncated", rest.size() > PAGE_KEYS));
        rest.values().stream().limit(PAGE_KEYS).forEach(xml::append);
        if (rest.size() > PAGE_KEYS) {
            xml.append(tag("NextContinuationToken", List.copyOf(rest.keySet()).get(PAGE_KEYS)));
        }
        return response(OK, xml + "</ListBucketResult>");
    }

    private static FullHttpResponse broken(FullHttpResponse response) {
        if (!response.content().isReadable()) {
            return error(INTERNAL_SERVER_ERROR, "InternalError");
        }
        response.content().writerIndex(response.content().writerIndex() / 2);
        HttpUtil.setKeepAlive(response, false);
        return response;
    }

    private static FullHttpResponse error(HttpResponseStatus status, String code) {
        return response(status, "<Error>" + tag("Code", code) + "</Error>");
    }

    private static String tag(String name, Object value) {
        String text = XmlEscapers.xmlContentEscaper().escape(value.toString());
        return "<" + name + ">" + text + "</" + name + ">";
    }
}
