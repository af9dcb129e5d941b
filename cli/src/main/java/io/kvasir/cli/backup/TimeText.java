package io.kvasir.cli.backup;

import io.kvasir.model.error.InvalidArgumentException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parser of the `--at` argument, a past time.
public final class TimeText {
    public static final String FORMS =
            "latest, an age (15m, '2 hours ago'), a local time (14:05, 'yesterday 23:50',"
                    + " '2026-12-24 08:00'), a time with a zone (2026-12-24T08:00:00Z), or Unix seconds";

    private static final Pattern AMOUNT =
            Pattern.compile("(\\d{1,7}) *((?:SECOND|SEC|MINUTE|MIN|HOUR|DAY|WEEK)S?|[SMHDW]) *");
    private static final Pattern AGE =
            Pattern.compile("-?(?:" + AMOUNT.pattern() + "){1,4}(?:AGO)?");
    private static final Pattern CALENDAR =
            Pattern.compile(
                    "(?<day>\\d{4}-\\d\\d-\\d\\d|TODAY|YESTERDAY)?[T ]*"
                            + "(?:(?<time>\\d\\d?:[\\d:.,]+) *(?<zone>Z|UTC|GMT|[+-][\\d:]+)?)?");

    private TimeText() {}

    /// @param now the current time in the user's zone
    /// @return Unix milliseconds; empty for the latest restorable time
    /// @throws InvalidArgumentException if the text has none of the [#FORMS], or is ambiguous
    static Optional<Long> parse(String text, ZonedDateTime now) {
        String upper = text.strip().toUpperCase(Locale.ROOT);
        if (upper.equals("LATEST") || upper.equals("NOW")) {
            return Optional.empty();
        }
        if (upper.matches("\\d{10}(\\.\\d{1,9})?")) {
            return Optional.of(new BigDecimal(upper).movePointRight(3).longValue());
        }
        if (upper.matches("\\d{13}")) {
            return Optional.of(Long.valueOf(upper));
        }
        if (AGE.matcher(upper).matches()) {
            Duration age =
                    AMOUNT.matcher(upper)
                            .results()
                            .map(TimeText::duration)
                            .reduce(Duration.ZERO, Duration::plus);
            return Optional.of(now.toInstant().minus(age).toEpochMilli());
        }
        Matcher parts = CALENDAR.matcher(upper);
        if (!parts.matches() || (parts.group("day") == null && parts.group("time") == null)) {
            throw new InvalidArgumentException("--at is '" + text + "'; it must be " + FORMS);
        }
        try {
            return Optional.of(instant(parts, now).toEpochMilli());
        } catch (DateTimeException e) {
            throw new InvalidArgumentException("--at is '" + text + "': " + e.getMessage());
        }
    }

    /// As [#parse(String, ZonedDateTime)], by this machine's clock and zone.
    public static Optional<Long> parse(@Nullable String text) {
        return text == null
                ? Optional.empty()
                : parse(text, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    private static Duration duration(MatchResult amount) {
        long count = Long.parseLong(amount.group(1));
        return switch (amount.group(2).charAt(0)) {
            case 'S' -> Duration.ofSeconds(count);
            case 'M' -> Duration.ofMinutes(count);
            case 'H' -> Duration.ofHours(count);
            case 'D' -> Duration.ofDays(count);
            default -> Duration.ofDays(7 * count);
        };
    }

    private static Instant instant(Matcher parts, ZonedDateTime now) {
        ZoneId zone =
                Optional.ofNullable(parts.group("zone")).map(ZoneId::of).orElse(now.getZone());
        LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
        String day = Objects.requireNonNullElse(parts.group("day"), "TODAY");
        LocalDate date =
                switch (day) {
                    case "TODAY" -> today;
                    case "YESTERDAY" -> today.minusDays(1);
                    default -> LocalDate.parse(day);
                };
        String time = Objects.requireNonNullElse(parts.group("time"), "00:00").replace(',', '.');
        LocalDateTime local =
                date.atTime(LocalTime.parse(time.charAt(1) == ':' ? "0" + time : time));
        if (zone.getRules().getValidOffsets(local).size() != 1) {
            throw new DateTimeException(
                    "the clocks of "
                            + zone
                            + " changed at that time; add an offset such as +01:00");
        }
        return local.atZone(zone).toInstant();
    }

    /// Formats in UTC, without loss, so that the result is a valid argument.
    public static String shown(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
