package io.concordcache.hibernate.sql;

/** A way in which a database, or one of its modes, departs from the tokens of standard SQL. A set of rules is a mask of their bits. */
enum LexicalRule {
    /** A backslash escapes a quote in any string. */
    BACKSLASH_ESCAPES,
    /** It does so in {@code E'...'}. */
    ESCAPE_STRINGS,
    /** {@code q'[...]'} and {@code nq'[...]'} have delimiters of the writer's choice. */
    ALTERNATIVE_QUOTES,
    /** {@code $$...$$} is a string. */
    DOLLAR_QUOTES,
    /** So is {@code $tag$...$tag$}. */
    DOLLAR_TAGS,
    /** {@code U&'...'} and {@code U&"..."} have Unicode escapes. */
    UNICODE_ESCAPES,
    /** {@code "..."} may be a string instead of a name. */
    DOUBLE_QUOTED_STRINGS,
    /** A backslash escapes nothing in {@code "..."}, although it may in strings. */
    ANSI_QUOTES,
    /** {@code [...]} is a name. */
    BRACKET_NAMES,
    /** In such a name, {@code ]]} stands for a bracket. */
    DOUBLED_BRACKETS,
    /** A name can contain {@code #}. */
    HASH_IN_NAMES,
    /** A name can begin with digits. */
    DIGITS_BEGIN_NAMES,
    /** A space outside ASCII separates tokens, instead of being part of a name. */
    UNICODE_SPACES,
    /** A block comment can contain others. */
    NESTED_COMMENTS,
    /** A block comment can end with the text. */
    OPEN_COMMENTS,
    /** {@code #} begins a line comment. */
    HASH_COMMENTS,
    /** {@code //} begins a line comment. */
    SLASH_COMMENTS,
    /** {@code --} begins a comment only before a space or a control character. */
    DASHES_NEED_SPACE,
    /** A carriage return ends a line comment, as a line feed does. */
    RETURN_ENDS_COMMENT,
    /** The content of a comment that begins with {@code /*!} is code. */
    EXECUTABLE_COMMENTS,
    /** That also holds if the comment names a version, or begins with {@code /*M!}. A server of another version or product skips it. */
    CONDITIONS_HOLD;

    @SuppressWarnings("EnumOrdinal") // masks are never stored
    int bit() {
        return 1 << ordinal();
    }
}
