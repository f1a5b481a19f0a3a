package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.OutcomeUnknownException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.ResolvableType;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.web.WebAttributes;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.validation.BindingResult;
import org.springframework.validation.DataBinder;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.context.request.SessionScope;

/** Spring Session's contract for a repository, and Concord's further guarantees. */
@Timeout(60)
abstract class SessionRepositoryContract {
    private static final String SECURITY = "SPRING_SECURITY_CONTEXT";
    private static final String PRINCIPAL = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

    private BlockingQueue<Object> events;
    ConcordSessionRepository repository;

    /** Has no sessions when a test starts. */
    abstract CacheStore store();

    /** Called after each test, when its repository is closed. */
    abstract void cleanUp();

    private ConcordSessionRepository repository(FilterMode mode, String... allowed) {
        ClassLoader loader = getClass().getClassLoader();
        ApplicationEventPublisher publisher = events::add;
        ConcordSessionRepository made = new ConcordSessionRepository(
                this::store,
                new AttributeCodec(mode, List.of(allowed), loader),
                Repositories.DEFAULTS,
                loader,
                publisher);
        made.open();
        return made;
    }

    @BeforeEach
    void open() {
        events = new LinkedBlockingQueue<>(); // a closed repository still publishes the events that it has queued
        repository = repository(FilterMode.DEFAULT);
    }

    @AfterEach
    void close() {
        repository.close();
        cleanUp();
    }

    ConcordSession saved(String... attributes) {
        ConcordSession session = repository.createSession();
        for (int i = 0; i < attributes.length; i += 2) {
            session.setAttribute(attributes[i], attributes[i + 1]);
        }
        repository.save(session);
        return session;
    }

    ConcordSession found(ConcordSession session) {
        return Objects.requireNonNull(repository.findById(session.getId()));
    }

    <T extends AbstractSessionEvent> T event(Class<T> type) throws InterruptedException {
        return type.cast(Objects.requireNonNull(events.poll(30, TimeUnit.SECONDS), "no event"));
    }

    private static SecurityContext login(String name) {
        User user = new User(name, "secret", AuthorityUtils.createAuthorityList("ROLE_USER", "ROLE_ADMIN"));
        var authentication = UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities());
        authentication.setDetails(new WebAuthenticationDetails(new MockHttpServletRequest()));
        return new SecurityContextImpl(authentication);
    }

    @Test
    void eachRequestGetsItsOwnCopyOfAnAttribute() {
        ConcordSession session = repository.createSession();
        session.setAttribute("login", login("ann"));
        repository.save(session);
        SecurityContext first = repository.findById(session.getId()).getAttribute("login");
        for (int i = 0; i < 3; i++) {
            SecurityContext read = repository.findById(session.getId()).getAttribute("login");
            assertThat(read).isEqualTo(login("ann"));
            assertThat(read.getAuthentication().getName())
                    .as("is not decoded again")
                    .isSameAs(first.getAuthentication().getName());
            ((User) read.getAuthentication().getPrincipal()).eraseCredentials();
            read.setAuthentication(null);
        }
    }

    // Create, save, find, delete

    @Test
    void aSessionExistsFromItsFirstSaveUntilItsDeletion() {
        ConcordSession session = repository.createSession();
        session.setAttribute("name", "value");
        assertThat(repository.findById(session.getId())).isNull();
        repository.save(session);
        ConcordSession found = found(session);
        assertThat(found).isEqualTo(session);
        assertThat(found.<String>getAttribute("name")).isEqualTo("value");
        assertThat(found.getAttributeNames()).containsExactly("name");
        assertThat(found.getCreationTime()).isEqualTo(session.getCreationTime());
        assertThat(found.getMaxInactiveInterval()).isEqualTo(Duration.ofMinutes(30));
        assertThat(found.isExpired()).isFalse();
        repository.deleteById(session.getId());
        assertThat(repository.findById(session.getId())).isNull();
        repository.deleteById("nobody has this");
    }

    @Test
    void attributesAreChangedAndRemoved() {
        ConcordSession session = saved("a", "1", "b", "2");
        ConcordSession again = found(session);
        again.setAttribute("a", "3");
        again.removeAttribute("b");
        again.setAttribute("c", null);
        assertThat(again.getAttributeNames()).containsExactly("a");
        assertThat(again.<String>getAttribute("b")).isNull();
        repository.save(again);
        assertThat(found(session).getAttributeNames()).containsExactly("a");
        assertThat(found(session).<String>getAttribute("a")).isEqualTo("3");
    }

    @Test
    void anInFlightRequestDoesNotResurrectADeletedSession() {
        ConcordSession session = saved("a", "1");
        ConcordSession late = found(session);
        late.setAttribute("b", "2");
        ConcordSession later = found(session);
        later.changeSessionId();
        repository.deleteById(session.getId());
        repository.save(late);
        repository.save(later);
        assertThat(repository.findById(session.getId())).isNull();
        assertThat(repository.findById(later.getId())).isNull();
    }

    // Concurrent requests

    @Test
    void concurrentRequestsLoseNoUpdate() {
        ConcordSession session = saved("gone", "1", "kept", "1");
        ConcordSession one = found(session);
        ConcordSession two = found(session);
        one.setAttribute("one", "1");
        two.setAttribute("two", "2");
        two.removeAttribute("gone");
        repository.save(one);
        repository.save(two);
        assertThat(found(session).getAttributeNames()).containsExactlyInAnyOrder("kept", "one", "two");
        assertThat(two.<String>getAttribute("one")).isEqualTo("1");
    }

    @Test
    void settingAnUnchangedAttributeDoesNotUndoAChange() {
        ConcordSession session = saved("cart", "empty");
        ConcordSession reader = found(session);
        reader.setAttribute("cart", reader.getAttribute("cart")); // Spring does so with beans of the scope session
        ConcordSession writer = found(session);
        writer.setAttribute("cart", "full");
        repository.save(writer);
        repository.save(reader);
        assertThat(found(session).<String>getAttribute("cart")).isEqualTo("full");
    }

    @Test
    void aRequestThatBeganBeforeTheIdWasChangedWritesToTheSameSession() {
        ConcordSession session = saved("a", "1");
        ConcordSession other = found(session);
        ConcordSession login = found(session);
        other.setAttribute("other", "2");
        login.setAttribute("login", "3");
        login.changeSessionId();
        repository.save(login);
        repository.save(other);
        assertThat(repository.findById(session.getId())).isNull();
        assertThat(found(login).getAttributeNames()).containsExactlyInAnyOrder("a", "other", "login");
        repository.deleteById(session.getId()); // a logout that began before
        assertThat(repository.findById(login.getId())).isNull();
    }

    // Ids

    @Test
    void anIdIsChangedBeforeAndAfterTheFirstSave() throws Exception {
        ConcordSession session = repository.createSession();
        String never = session.getId();
        session.changeSessionId();
        repository.save(session);
        String first = session.getId();
        session.changeSessionId();
        String skipped = session.getId();
        session.changeSessionId();
        repository.save(session);
        assertThat(List.of(never, first, skipped))
                .allSatisfy(id -> assertThat(repository.findById(id)).isNull());
        assertThat(found(session).getId()).isEqualTo(session.getId());
        repository.deleteById(session.getId());
        assertThat(event(SessionCreatedEvent.class).getSessionId()).isEqualTo(first);
        assertThat(event(SessionDeletedEvent.class).getSessionId()).isEqualTo(session.getId());
    }

    @Test
    void anArbitraryIdFindsOnlySessions() {
        ConcordSession session = repository.createSession();
        session.setAttribute(PRINCIPAL, "ann");
        repository.save(session);
        assertThat(repository.findById(PRINCIPAL + "=ann")).isNull();
        assertThat(repository.findById("")).isNull();
        assertThat(repository.findById("\ud800 \0 ".repeat(3_000))).isNull();
    }

    @Test
    void aLogoutAfterAnUnsavedIdChangeEndsTheSession() {
        ConcordSession session = saved("a", "1");
        repository.deleteById(found(session).changeSessionId());
        assertThat(repository.findById(session.getId())).isNull();
    }

    @Test
    void anIdChangeConcurrentWithALoginDoesNotGetTheLogin() {
        ConcordSession planted = saved("cart", "tea");
        ConcordSession slow = found(planted);
        ConcordSession login = found(planted);
        login.changeSessionId();
        login.setAttribute(SECURITY, login("ann"));
        repository.save(login);
        slow.changeSessionId();
        slow.setAttribute("own", "1");
        repository.save(slow);
        assertThat(found(slow).getAttributeNames()).containsExactly("own");
        assertThat(found(login).getAttributeNames()).containsExactlyInAnyOrder("cart", SECURITY);
    }

    @Test
    void twoConcurrentLoginsOfOneUserKeepTheAttributes() {
        ConcordSession session = saved("cart", "tea");
        List<ConcordSession> clicks = List.of(found(session), found(session));
        for (ConcordSession click : clicks) {
            click.changeSessionId();
            click.setAttribute(SECURITY, login("ann"));
            repository.save(click);
        }
        assertThat(found(clicks.get(1)).getAttributeNames()).containsExactlyInAnyOrder("cart", SECURITY);
        assertThat(repository.findByPrincipalName("ann"))
                .containsOnlyKeys(clicks.get(1).getId());
    }

    /** The filter saves again after a save has failed. */
    @Test
    void aLoginWhoseResponseWasLostIsCompletedByTheNextSave() {
        CacheStore lossy = (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(store(), arguments);
                    if (method.getName().equals("executeAll")) {
                        throw new OutcomeUnknownException("no answer");
                    }
                    return result;
                });
        ConcordSession session = saved("cart", "tea");
        try (ConcordSessionRepository instance = Repositories.open(lossy, event -> {})) {
            ConcordSession login = Objects.requireNonNull(instance.findById(session.getId()));
            login.changeSessionId();
            login.setAttribute(SECURITY, login("ann"));
            assertThatThrownBy(() -> instance.save(login)).isInstanceOf(OutcomeUnknownException.class);
            instance.save(login);
            assertThat(repository.findById(session.getId())).isNull();
            assertThat(found(login).getAttributeNames()).containsExactlyInAnyOrder("cart", SECURITY);
            assertThat(repository.findByPrincipalName("ann")).containsOnlyKeys(login.getId());
        }
    }

    // Time

    @Test
    void aLastAccessBeforeTheTimeoutEndsTheSession() throws Exception {
        for (Instant past : List.of(Instant.now().minus(Duration.ofMinutes(31)), Instant.EPOCH, Instant.MIN)) {
            ConcordSession session = found(saved("a", "1"));
            session.setLastAccessedTime(past);
            assertThat(session.isExpired()).isTrue();
            repository.save(session);
            assertThat(repository.findById(session.getId())).isNull();
            assertThat(event(SessionCreatedEvent.class).getSessionId()).isEqualTo(session.getId());
            assertThat(event(SessionExpiredEvent.class).getSessionId()).isEqualTo(session.getId());
        }
        ConcordSession unsaved = repository.createSession();
        unsaved.setLastAccessedTime(Instant.EPOCH);
        repository.save(unsaved);
        assertThat(repository.findById(unsaved.getId())).isNull();
    }

    // Principals

    @Test
    void sessionsAreFoundByPrincipal() {
        ConcordSession anonymous = saved("a", "1");
        ConcordSession other = found(anonymous);
        ConcordSession login = found(anonymous);
        login.setAttribute(SECURITY, login("ann"));
        login.changeSessionId();
        repository.save(login);
        other.setAttribute("b", "2");
        repository.save(other); // has not seen the login
        ConcordSession second = repository.createSession();
        second.setAttribute(PRINCIPAL, "ann");
        repository.save(second);
        assertThat(repository.findByPrincipalName("ann")).containsOnlyKeys(login.getId(), second.getId());
        assertThat(repository.findByPrincipalName("bob")).isEmpty();
        assertThat(repository.findByIndexNameAndIndexValue("no such index", "ann"))
                .isEmpty();

        ConcordSession logout = found(second);
        logout.removeAttribute(PRINCIPAL);
        repository.save(logout);
        assertThat(repository.findByPrincipalName("ann")).containsOnlyKeys(login.getId());
        repository.deleteById(login.getId());
        assertThat(repository.findByPrincipalName("ann")).isEmpty();
    }

    // Classes of attributes

    /** Runs code while it is read. */
    static final class Suspicious implements Serializable {
        private static final long serialVersionUID = 1;

        private static boolean wasRead;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            wasRead = true;
        }
    }

    @Test
    void springSecurityAttributesPassEveryFilterMode() {
        for (FilterMode mode : List.of(FilterMode.DEFAULT, FilterMode.STRICT)) {
            try (ConcordSessionRepository filtered = repository(mode)) {
                ConcordSession session = filtered.createSession();
                session.setAttribute(SECURITY, login("ann"));
                filtered.save(session);
                ConcordSession found = Objects.requireNonNull(filtered.findById(session.getId()));
                assertThat(found.<SecurityContext>getAttribute(SECURITY)).isEqualTo(login("ann"));
            }
        }
    }

    record Form(int age, String name) implements Serializable {}

    @Test
    void theErrorsOfAFormSurviveARedirectInAnyMode() {
        DataBinder binder = new DataBinder(null, "form");
        binder.setTargetType(ResolvableType.forClass(Form.class));
        binder.construct(new DataBinder.ValueResolver() {
            @Override
            public Object resolveValue(String name, Class<?> type) {
                return "many";
            }

            @Override
            public Set<String> getNames() {
                return Set.of("age", "name");
            }
        });
        binder.getBindingResult().reject("closed");
        for (FilterMode mode : List.of(FilterMode.DEFAULT, FilterMode.STRICT)) {
            try (ConcordSessionRepository filtered = repository(mode)) {
                ConcordSession session = filtered.createSession();
                session.setAttribute("errors", binder.getBindingResult());
                filtered.save(session);
                BindingResult errors = filtered.findById(session.getId()).getRequiredAttribute("errors");
                assertThat(errors.getAllErrors())
                        .extracting(error -> error.getCode())
                        .containsExactly("typeMismatch", "closed");
                assertThat(errors.getFieldValue("age")).isEqualTo("many");
            }
        }
    }

    static final class Cart implements Serializable, AutoCloseable {
        @Override
        public void close() {}
    }

    /** The destruction callback can call any method, so it is not stored. */
    @Test
    void aBeanOfTheSessionThatHasToBeClosedIsStored() {
        MockHttpServletRequest request = new MockHttpServletRequest();
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
        try {
            DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
            beans.registerScope("session", new SessionScope());
            beans.registerBeanDefinition("cart", new RootBeanDefinition(Cart.class, "session", Cart::new));
            beans.getBean("cart");
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
        ConcordSession session = repository.createSession();
        request.getSession()
                .getAttributeNames()
                .asIterator()
                .forEachRemaining(
                        name -> session.setAttribute(name, request.getSession().getAttribute(name)));
        assertThat(session.getAttributeNames()).hasSize(2);
        repository.save(session);
        assertThat(found(session).getAttributeNames()).containsExactly("cart");
    }

    static final class DriverException extends Exception {
        final Object connection = new Suspicious();
    }

    @Test
    void aLoginMayFailForAnyCause() {
        String name = WebAttributes.AUTHENTICATION_EXCEPTION;
        try (ConcordSessionRepository strict = repository(FilterMode.STRICT)) {
            ConcordSession session = strict.createSession();
            session.setAttribute(name, new BadCredentialsException("wrong"));
            strict.save(session);
            assertThat(strict.findById(session.getId()).<Exception>getAttribute(name))
                    .hasMessage("wrong");
            session.setAttribute(name, new BadCredentialsException("no database", new DriverException()));
            strict.save(session);
            assertThat(strict.findById(session.getId()).getAttributeNames()).isEmpty();
        }
    }

    @Test
    void aRefusedClassIsNamedWithItsAttributeAndTheSetting() {
        ConcordSession session = saved("a", "1");
        session.setAttribute("a", "2");
        session.setAttribute("cart", new Suspicious());
        assertThatThrownBy(() -> repository.save(session))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'cart'", Suspicious.class.getName(), "concord.serialization.allow");
        assertThat(found(session).<String>getAttribute("a")).isEqualTo("1");
        String name = Suspicious.class.getName();
        try (ConcordSessionRepository allowing = repository(FilterMode.DEFAULT, name)) {
            ConcordSession other = allowing.createSession();
            other.setAttribute("cart", new Suspicious());
            allowing.save(other);
            assertThat(found(other).<@Nullable Object>getAttribute("cart")).isNull(); // here it is refused
            assertThat(Suspicious.wasRead).isFalse();
        }
    }

    @Test
    void aMutationIsSavedIfTheSaveModeChecksReadAttributes() {
        ConcordSession session = repository.createSession();
        session.setAttribute("list", new ArrayList<>(List.of("a")));
        repository.save(session);
        found(session).<List<String>>getRequiredAttribute("list").add("b");
        assertThat(found(session).<List<String>>getAttribute("list")).containsExactly("a");

        repository.setSaveMode(SaveMode.ON_GET_ATTRIBUTE);
        ConcordSession changing = found(session);
        changing.<List<String>>getRequiredAttribute("list").add("b");
        repository.save(changing);
        assertThat(found(session).<List<String>>getAttribute("list")).containsExactly("a", "b");
    }

    // The store

    @Test
    void aDestroyedCacheIsRecreated() {
        ConcordSession session = saved();
        long id = Objects.requireNonNull(store().cache(SessionSettings.DEFAULT_CACHE))
                .id();
        var _ = store().execute(new ControlCommand.DestroyCache(id));
        assertThat(repository.findById(session.getId())).isNull();
        assertThat(found(saved("a", "1")).<String>getAttribute("a")).isEqualTo("1");
    }
}
