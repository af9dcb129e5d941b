package io.kvasir.jobs.schedule;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The value of the setting `backup-schedule`, such as `daily=7,weekly=4,at=03:00`.
///
/// Each tier divides time into numbered *slots*, such as days, and keeps one backup from each of
/// its latest slots. One backup can serve several tiers.
///
/// @param tiers the shortest period first
/// @param at the time of day, in UTC, at which a slot begins
public record Schedule(List<Tier> tiers, LocalTime at) {
    public static final String DEFAULT = "daily=7,weekly=4";
    public static final String OFF = "off";

    static final int KEPT_MAX = 500;

    private static final long DAY_MS = Duration.ofDays(1).toMillis();
    private static final long WEEK_MS = 7 * DAY_MS;
    private static final long MONTH_MS = ChronoUnit.MONTHS.getDuration().toMillis();
    private static final long PERIOD_MS_MIN = 10_000;

    /// Weeks begin on Sunday, and the epoch was a Thursday.
    private static final long FIRST_SUNDAY_MS = 3 * DAY_MS;

    private static final Pattern TIER = Pattern.compile("([a-z]+|(\\d{1,5})([hms]))=(\\d{1,9})");
    private static final Pattern AT = Pattern.compile("at=([01]?\\d|2[0-3]):([0-5]\\d)");

    /// @param periodMs for months, their average length
    /// @param count the number of backups to keep
    public record Tier(String name, long periodMs, int count) {}

    public Schedule {
        tiers = tiers.stream().sorted(Comparator.comparingLong(Tier::periodMs)).toList();
        if (tiers.isEmpty()) {
            throw invalid("needs a period, such as daily=7");
        }
        if (tiers.stream().map(Tier::periodMs).distinct().count() < tiers.size()) {
            throw invalid("has a period twice");
        }
        long kept = tiers.stream().mapToLong(Tier::count).sum();
        if (kept > KEPT_MAX) {
            throw invalid("keeps " + kept + " backups of each table; the limit is " + KEPT_MAX);
        }
    }

    /// @return empty for `off`
    /// @throws InvalidArgumentException if the text is no schedule
    public static Optional<Schedule> parse(String text) {
        if (text.strip().equals(OFF)) {
            return Optional.empty();
        }
        List<Tier> tiers = new ArrayList<>();
        List<LocalTime> times = new ArrayList<>();
        for (String term : text.strip().split("[,\\s]+", -1)) {
            Matcher at = AT.matcher(term);
            if (at.matches()) {
                times.add(
                        LocalTime.of(Integer.parseInt(at.group(1)), Integer.parseInt(at.group(2))));
            } else {
                tiers.add(tier(term));
            }
        }
        if (times.size() > 1) {
            throw invalid("has 'at' twice");
        }
        return Optional.of(
                new Schedule(tiers, times.isEmpty() ? LocalTime.MIDNIGHT : times.getFirst()));
    }

    private static Tier tier(String term) {
        Matcher parts = TIER.matcher(term);
        long periodMs = parts.matches() ? periodMs(parts) : 0;
        if (periodMs == 0) {
            throw invalid(
                    "has '"
                            + ErrorText.value(term)
                            + "'; it must be off, or terms such as hourly=24, daily=7, weekly=4, monthly=12, 15m=8 and at=03:00");
        }
        int count = Integer.parseInt(parts.group(4));
        if (count == 0) {
            throw invalid("has " + term + "; keep at least 1 backup, or leave the period out");
        }
        return new Tier(parts.group(1), periodMs, count);
    }

    /// Returns 0 for an unknown name.
    private static long periodMs(Matcher term) {
        if (term.group(2) == null) {
            return switch (term.group(1)) {
                case "hourly" -> DAY_MS / 24;
                case "daily" -> DAY_MS;
                case "weekly" -> WEEK_MS;
                case "monthly" -> MONTH_MS;
                default -> 0;
            };
        }
        long periodMs = Duration.parse("PT" + term.group(1)).toMillis();
        if (periodMs < PERIOD_MS_MIN || DAY_MS % periodMs != 0) {
            throw invalid(
                    "has the period "
                            + term.group(1)
                            + "; it must be at least 10s, and divide a day evenly");
        }
        return periodMs;
    }

    private static InvalidArgumentException invalid(String reason) {
        return new InvalidArgumentException("setting backup-schedule " + reason);
    }

    /// The usual time between two runs.
    long periodMs() {
        return tiers.getFirst().periodMs();
    }

    /// The number of backups of a table that the tiers keep together, at most.
    int kept() {
        return tiers.stream().mapToInt(Tier::count).sum();
    }

    /// When the tier's slot after the one that contains this time begins. It also identifies the
    /// slot.
    long slotEndMs(Tier tier, long timeMs) {
        long atMs = at.toSecondOfDay() * 1000L;
        if (tier.periodMs() == MONTH_MS) {
            LocalDate day =
                    LocalDate.ofInstant(Instant.ofEpochMilli(timeMs - atMs), ZoneOffset.UTC);
            return day.withDayOfMonth(1).plusMonths(1).toEpochDay() * DAY_MS + atMs;
        }
        return timeMs
                - Math.floorMod(timeMs - atMs - FIRST_SUNDAY_MS, tier.periodMs())
                + tier.periodMs();
    }

    /// When the first run after this time is due.
    long nextMs(long timeMs) {
        return tiers.stream().mapToLong(tier -> slotEndMs(tier, timeMs)).min().orElseThrow();
    }

    @Override
    public String toString() {
        return tiers.stream()
                        .map(tier -> tier.name() + "=" + tier.count())
                        .collect(Collectors.joining(","))
                + (at.equals(LocalTime.MIDNIGHT) ? "" : ",at=" + at);
    }
}
