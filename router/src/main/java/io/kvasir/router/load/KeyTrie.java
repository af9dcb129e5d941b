package io.kvasir.router.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// A compressed trie of counted keys, which finds their heavy prefixes without knowing the keys'
/// format. A *path* is a prefix, or a whole key followed by [#END].
///
/// @param path the longest that all paths below this node share
/// @param own the counts of exactly this path
/// @param all those and the counts of all descendants
record KeyTrie(String path, Tally own, Tally all, List<KeyTrie> children) {
    static final int KEY_CHARS_MAX = 128;

    /// Not a character of any text, so it sets a whole key apart from a prefix of longer keys.
    static final char END = '\uFFFF';

    /// A prefix is left out if a longer one has this part of its load.
    private static final double NEARLY_ALL = 0.9;

    /// Counters and random ids branch at every character, and names do not.
    private static final int NAME_CHARS_MIN = 3;

    static String path(String key) {
        String text = cut(key, KEY_CHARS_MAX).replace(END, '\uFFFD');
        return text.length() == key.length() ? text + END : text;
    }

    /// Never separates a surrogate pair.
    static String cut(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        boolean isInPair = charsMax > 0 && Character.isHighSurrogate(text.charAt(charsMax - 1));
        return text.substring(0, isInPair ? charsMax - 1 : charsMax);
    }

    /// @param paths not empty
    static KeyTrie of(Map<String, Tally> paths) {
        return of(paths.entrySet().stream().sorted(Map.Entry.comparingByKey()).toList());
    }

    private static KeyTrie of(List<Map.Entry<String, Tally>> sorted) {
        Map.Entry<String, Tally> first = sorted.getFirst();
        if (sorted.size() == 1) {
            return new KeyTrie(first.getKey(), first.getValue(), first.getValue(), List.of());
        }
        String path = shared(first.getKey(), sorted.getLast().getKey());
        boolean hasOwn = path.equals(first.getKey());
        Tally own = hasOwn ? first.getValue() : new Tally();
        Tally all = new Tally().add(own);
        List<KeyTrie> children = new ArrayList<>();
        int from = hasOwn ? 1 : 0;
        while (from < sorted.size()) {
            int next = sorted.get(from).getKey().codePointAt(path.length());
            int to = from + 1;
            while (to < sorted.size()
                    && sorted.get(to).getKey().codePointAt(path.length()) == next) {
                to++;
            }
            children.add(of(sorted.subList(from, to)));
            all.add(children.getLast().all);
            from = to;
        }
        return new KeyTrie(path, own, all, children);
    }

    private static String shared(String first, String last) {
        int chars = 0;
        while (chars < first.length() && first.charAt(chars) == last.charAt(chars)) {
            chars++;
        }
        return cut(first, chars);
    }

    /// The number of paths that [#fold] would leave.
    int heavyNodes(Predicate<Tally> isHeavy) {
        return isHeavy.test(all)
                ? 1 + children.stream().mapToInt(child -> child.heavyNodes(isHeavy)).sum()
                : 0;
    }

    /// Moves the counts of light paths to their longest heavy prefix. So the sum below every heavy
    /// prefix stays exact. The trie must be heavy, and is unusable afterwards.
    void fold(Predicate<Tally> isHeavy, Map<String, Tally> into) {
        for (KeyTrie child : children) {
            if (isHeavy.test(child.all)) {
                child.fold(isHeavy, into);
            } else {
                own.add(child.all);
            }
        }
        into.put(path, own);
    }

    /// Reports the heavy paths that a person would name: whole keys, prefixes that end with a
    /// separator (`acme#`), and those that stand out without one (`acme` of `acme17` and `acme42`).
    /// It leaves out a prefix that adds nothing to a longer one, such as `tenant-` beside a
    /// dominant `tenant-7#`.
    ///
    /// @param parent the trie above this one; this one itself at the root
    /// @return the load of the heaviest whole key or separated prefix that it has reported
    Tally report(KeyTrie parent, Predicate<Tally> isHeavy, BiConsumer<String, Tally> row) {
        Tally heaviest = new Tally();
        for (KeyTrie child : children) {
            if (isHeavy.test(child.all)) {
                Tally below = child.report(this, isHeavy, row);
                heaviest = below.partOf(all) > heaviest.partOf(all) ? below : heaviest;
            }
        }
        if (heaviest.partOf(all) >= NEARLY_ALL) {
            return heaviest;
        }
        int start = parent.path.length() < path.length() ? parent.path.length() : 0;
        int separated = afterLastSeparator();
        if (separated > start) {
            row.accept(path.substring(0, separated), all);
            return all;
        }
        boolean standsOut =
                path.length() - start >= NAME_CHARS_MIN
                        || (start < path.length() && all.partOf(parent.all) >= NEARLY_ALL);
        if (standsOut && children.stream().allMatch(child -> child.all.partOf(all) < NEARLY_ALL)) {
            row.accept(path, all);
        }
        return heaviest;
    }

    private int afterLastSeparator() {
        int end = path.length();
        while (end > 0 && Character.isLetterOrDigit(path.codePointBefore(end))) {
            end -= Character.charCount(path.codePointBefore(end));
        }
        return end;
    }
}
