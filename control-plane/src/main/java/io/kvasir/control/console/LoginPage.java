package io.kvasir.control.console;

import com.google.common.html.HtmlEscapers;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// The response to a rejected request: a page with the ways to log in for a browser, and JSON for
/// scripts.
///
/// @param challenges whether the browser should prompt for an access key
record LoginPage(int status, ErrorCode code, String reason, boolean challenges) {
    /// Served without a login, because this page uses it.
    static final String STYLE = "/console/console.css";

    /// The parameter of [Console#LOGIN] that selects an access key over single sign-on.
    static final String WITH_KEY = "key";

    Page render(Page.Request request, Optional<SingleSignOn> signOn) {
        Map<String, String> headers = new LinkedHashMap<>(Console.HEADERS);
        if (challenges) {
            headers.put("WWW-Authenticate", "Basic realm=\"Kvasir\"");
        }
        if (request.path().startsWith(Console.API)
                || !request.header("accept").contains("text/html")) {
            Json error = Json.object().put("error", reason).put("code", code);
            return new Page(status, "application/json", error.bytes(), headers);
        }
        String links =
                signOn.map(sso -> link(sso.startUrl(), "Log in with single sign-on")).orElse("")
                        + link(Console.LOGIN + "?" + WITH_KEY, "Log in with an access key");
        String title = code == ErrorCode.PERMISSION_DENIED ? "Access denied" : "Not logged in";

        return new Page(
                status,
                "text/html; charset=utf-8",
                Bytes.utf8(html(title, reason, links)),
                headers);
    }

    private static String html(String title, String reason, String links) {
        return """
        <!doctype html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>%1$s · Kvasir</title>
        <link rel="icon" href="data:,">
        <link rel="stylesheet" href="%2$s">
        </head>
        <body><main class="plain"><h1>%1$s</h1><p>%3$s</p><ul>%4$s</ul></main></body>
        </html>
        """
                .formatted(title, STYLE, HtmlEscapers.htmlEscaper().escape(reason), links);
    }

    private static String link(String url, String text) {
        return "<li><a href=\""
                + HtmlEscapers.htmlEscaper().escape(url)
                + "\">"
                + text
                + "</a></li>";
    }
}
