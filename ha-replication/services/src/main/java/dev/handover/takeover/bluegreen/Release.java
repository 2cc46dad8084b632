package dev.handover.takeover.bluegreen;

import java.util.List;

/**
 * A version in a colour. The same version can run in both colours, with different settings.
 *
 * @param versions each as {@code NAME@BUILD}, or only the name if one of previews 1 to 6 has stored it.
 *     Usually one; none if the version is not known yet
 */
record Release(String colour, List<String> versions) {
    /** @param versions separated by commas */
    static Release of(String colour, String versions) {
        return new Release(colour, versions.isEmpty() ? List.of() : List.of(versions.split(",", -1)));
    }

    static String version(String name, String build) {
        return name + "@" + build;
    }

    static String nameOf(String version) {
        return hasBuild(version) ? version.substring(0, version.indexOf('@')) : version;
    }

    static boolean hasBuild(String version) {
        return version.indexOf('@') >= 0;
    }

    boolean includes(String otherColour, String version) {
        return colour.equals(otherColour) && (versions.isEmpty() || versions.contains(version));
    }

    boolean overlaps(Release other) {
        return other.versions.stream().anyMatch(version -> includes(other.colour, version));
    }

    String version() {
        return String.join(",", versions);
    }

    @Override
    public String toString() {
        return (colour + " " + version()).strip();
    }
}
