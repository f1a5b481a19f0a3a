package io.concordcache.spring.session;

import java.util.List;
import java.util.stream.Stream;

/** What Spring itself puts into sessions. The application has not chosen these classes, and is not to be asked about them. */
final class SpringAttributes {
    private static final List<String> SECURITY = List.of(
            "org.springframework.security.authentication.AbstractAuthenticationToken",
            "org.springframework.security.authentication.AnonymousAuthenticationToken",
            "org.springframework.security.authentication.BadCredentialsException",
            "org.springframework.security.authentication.RememberMeAuthenticationToken",
            "org.springframework.security.authentication.UsernamePasswordAuthenticationToken",
            "org.springframework.security.authentication.ott.OneTimeTokenAuthentication",
            "org.springframework.security.authentication.ott.OneTimeTokenAuthenticationToken",
            "org.springframework.security.core.authority.FactorGrantedAuthority",
            "org.springframework.security.core.authority.SimpleGrantedAuthority",
            "org.springframework.security.core.context.SecurityContextImpl",
            "org.springframework.security.core.userdetails.User",
            "org.springframework.security.core.userdetails.User$AuthorityComparator",
            "org.springframework.security.ldap.userdetails.InetOrgPerson",
            "org.springframework.security.ldap.userdetails.LdapUserDetailsImpl",
            "org.springframework.security.oauth2.client.authentication.OAuth2AuthenticationToken",
            "org.springframework.security.oauth2.core.AuthorizationGrantType",
            "org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest",
            "org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationResponseType",
            "org.springframework.security.oauth2.core.oidc.OidcIdToken",
            "org.springframework.security.oauth2.core.oidc.OidcUserInfo",
            "org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser",
            "org.springframework.security.oauth2.core.oidc.user.OidcUserAuthority",
            "org.springframework.security.oauth2.core.user.DefaultOAuth2User",
            "org.springframework.security.oauth2.core.user.OAuth2UserAuthority",
            "org.springframework.security.oauth2.jwt.Jwt",
            "org.springframework.security.oauth2.server.resource.authentication.JwtAuthenticationToken",
            "org.springframework.security.web.authentication.WebAuthenticationDetails",
            "org.springframework.security.web.authentication.preauth.PreAuthenticatedAuthenticationToken",
            "org.springframework.security.web.csrf.DefaultCsrfToken",
            "org.springframework.security.web.savedrequest.DefaultSavedRequest",
            "org.springframework.security.web.savedrequest.SavedCookie");

    /** What goes with a redirect, as the errors of a form. */
    private static final List<String> MVC = List.of(
            "org.springframework.context.support.DefaultMessageSourceResolvable",
            "org.springframework.util.LinkedMultiValueMap",
            "org.springframework.validation.BeanPropertyBindingResult",
            "org.springframework.validation.DefaultBindingErrorProcessor$BindingFieldError",
            "org.springframework.validation.DefaultMessageCodesResolver",
            "org.springframework.validation.DefaultMessageCodesResolver$Format",
            "org.springframework.validation.DirectFieldBindingResult",
            "org.springframework.validation.FieldError",
            "org.springframework.validation.ObjectError",
            "org.springframework.validation.beanvalidation.SpringValidatorAdapter$ResolvableAttribute",
            "org.springframework.validation.beanvalidation.SpringValidatorAdapter$ValidationFieldError",
            "org.springframework.validation.beanvalidation.SpringValidatorAdapter$ValidationObjectError",
            "org.springframework.validation.beanvalidation.SpringValidatorAdapter$ViolationFieldError",
            "org.springframework.validation.beanvalidation.SpringValidatorAdapter$ViolationObjectError",
            "org.springframework.web.servlet.FlashMap");

    /** Data without code that runs while it is read. Admitted in sessions only, and in each mode of the filter. */
    static final List<String> CLASSES =
            Stream.concat(SECURITY.stream(), MVC.stream()).toList();

    /**
     * Of a bean of the scope of the session. It calls a method that its bytes name, so the filter must not admit it. Spring Session does
     * not call it when a session ends, in whichever store.
     */
    private static final String DESTRUCTION_CALLBACK =
            "org.springframework.web.context.request.ServletRequestAttributes.DESTRUCTION_CALLBACK.";

    /** Why a login failed, with causes of any library. The page for logins has a general message in its place. */
    private static final String LOGIN_FAILURE = "SPRING_SECURITY_LAST_EXCEPTION";

    private SpringAttributes() {}

    /** Whether a request is better served without this attribute than not at all. */
    static boolean isDispensable(String name) {
        return name.startsWith(DESTRUCTION_CALLBACK) || name.equals(LOGIN_FAILURE);
    }
}
