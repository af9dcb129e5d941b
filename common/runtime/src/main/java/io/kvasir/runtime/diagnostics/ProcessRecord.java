package io.kvasir.runtime.diagnostics;

import io.kvasir.runtime.settings.Settings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// The version, settings and recent log of this process. Like logging, it is global to the process.
public final class ProcessRecord {
    public static final String VERSION = "0.7.0-SNAPSHOT";

    private static final int LOG_CHARS_MAX = 512 << 10;

    /// Settings name the files of secrets, but a URL can hold one in its user or query part.
    private static final Pattern URL_SECRETS = Pattern.compile("(?<=://)[^,?]*(?=@)|(?<=\\?)[^,]*");

    private static final Map<String, String> SETTINGS = new ConcurrentHashMap<>();
    private static final Deque<String> LOG = new ArrayDeque<>();
    private static int logChars;

    private ProcessRecord() {}

    /// @param settings those of a server, after it has read them
    public static void addSettings(String role, Settings settings) {
        StringBuilder text = new StringBuilder();
        String id = "";
        for (Settings.Described each : settings.described()) {
            id = each.key().equals("id") ? each.value() : id;
            text.append(
                    "%s: %s  # %s%n".formatted(each.key(), redacted(each.value()), each.source()));
        }
        SETTINGS.put(role + "/" + id, text.toString());
    }

    /// Returns the value of a setting without the parts that may be secret.
    public static String redacted(String value) {
        return URL_SECRETS.matcher(value).replaceAll("<redacted>");
    }

    /// @param event without secrets or user data, ending in a line break
    public static synchronized void addLog(String event) {
        LOG.addLast(event);
        logChars += event.length();
        while (logChars > LOG_CHARS_MAX) {
            logChars -= LOG.removeFirst().length();
        }
    }

    static String settings(String role, String id) {
        return SETTINGS.getOrDefault(role + "/" + id, "");
    }

    static synchronized String log() {
        return String.join("", LOG);
    }
}
