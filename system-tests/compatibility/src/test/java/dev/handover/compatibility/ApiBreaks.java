package dev.handover.compatibility;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtMethod;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.BadBytecode;

/** Finds the changes that keep a program for a release from compiling or linking with today's classes. */
final class ApiBreaks {
    private final Api released;
    private final ApiReader today;
    private final List<String> found = new ArrayList<>();

    private ApiBreaks(Api released, ApiReader today) {
        this.released = released;
        this.today = today;
    }

    static List<String> between(Api released, ApiReader today) throws NotFoundException, BadBytecode {
        ApiBreaks breaks = new ApiBreaks(released, today);
        for (String type : released.types().keySet()) {
            breaks.check(type);
        }
        return breaks.found;
    }

    private void check(String type) throws NotFoundException, BadBytecode {
        if (!today.isPromised(type)) {
            found.add(type + " is missing or hidden");
            return;
        }
        Set<Declaration> present = today.declarations(type, true);
        for (Declaration earlier : released.of(type)) {
            if (present.stream().noneMatch(one -> one.replaces(earlier))) {
                found.add(type + " has lost or changed: " + earlier);
            }
            if (earlier.isHead() && earlier.is("abstract") && !earlier.is("sealed")) {
                checkImplementations(type);
            }
        }
        checkHiding(type);
    }

    /** A new member must not hide an inherited field, or make an inherited method final. */
    private void checkHiding(String type) throws BadBytecode {
        List<Declaration> earlier = withInherited(type).toList();
        for (CtField field : today.find(type).getDeclaredFields()) {
            if (earlier.stream().anyMatch(one -> one.isField(field.getName()))
                    && released.of(type).stream().noneMatch(one -> one.isField(field.getName()))) {
                found.add(type + " hides the inherited field " + field.getName());
            }
        }
        for (CtMethod method : today.find(type).getDeclaredMethods()) {
            if (Modifier.isFinal(method.getModifiers())
                    && !Modifier.isFinal(today.find(type).getModifiers())) {
                Declaration now = today.describe(method);
                if (earlier.stream().anyMatch(one -> one.signature().equals(now.signature()))
                        && earlier.stream().noneMatch(now::replaces)) {
                    found.add(type + " no longer lets subclasses override: " + now);
                }
            }
        }
    }

    /** An application's implementation has only the methods that were abstract in its release. */
    private void checkImplementations(String type) throws BadBytecode {
        List<Declaration> earlier = withInherited(type).toList();
        Set<String> foreign = new HashSet<>(Set.of("java.lang.annotation.Annotation"));
        earlier.stream()
                .filter(one -> one.isSupertype() && !today.isOwn(one.supertype()))
                .forEach(one -> foreign.addAll(today.hierarchy(one.supertype())));
        Set<String> owners = today.hierarchy(type);
        owners.removeAll(foreign);
        for (String owner : owners) {
            if (today.find(owner) == null) {
                found.add(type + " now extends " + owner + "; add its library to this module to check it");
                continue;
            }
            for (CtMethod method : today.find(owner).getDeclaredMethods()) {
                Declaration now = today.describe(method);
                if (now.is("abstract") && earlier.stream().noneMatch(now::replaces) && !isOverridden(method, type)) {
                    found.add(type + " demands a new method: " + now);
                }
            }
        }
    }

    private boolean isOverridden(CtMethod method, String type) {
        CtClass owner = method.getDeclaringClass();
        return today.hierarchy(type).stream()
                .map(today::find)
                .filter(other -> other != null && other != owner)
                .filter(other -> (owner.isInterface() && !other.isInterface())
                        || today.hierarchy(other.getName()).contains(owner.getName()))
                .flatMap(other -> Stream.of(other.getDeclaredMethods()))
                .filter(other -> !owner.isInterface() || Modifier.isPublic(other.getModifiers()))
                .anyMatch(other -> other.getName().equals(method.getName())
                        && other.getSignature().equals(method.getSignature()));
    }

    /** Returns the released declarations of a type, and those of its supertypes that it did not override. */
    private Stream<Declaration> withInherited(String type) {
        Set<Declaration> own = released.of(type);
        return Stream.concat(
                own.stream(),
                own.stream()
                        .filter(Declaration::isSupertype)
                        .flatMap(one -> withInherited(one.supertype()))
                        .filter(one -> own.stream().map(Declaration::signature).noneMatch(one.signature()::equals)));
    }
}
