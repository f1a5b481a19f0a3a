package io.concordcache.spring.session;

import java.util.List;
import java.util.stream.Stream;

/**
 * The classes that Spring itself stores in sessions. The application did not choose them, so it need not allow them.
 */
final class SpringAttributeAllowList {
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

    /** Flash attributes of a redirect, such as a form's errors. */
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

    /** Plain data that runs no code on deserialization. Allowed only in sessions, in every filter mode. */
    static final List<String> CLASSES =
            Stream.concat(SECURITY.stream(), MVC.stream()).toList();

    /**
     * The destruction callback of a session-scoped bean. It calls a method that its bytes name, so the filter must
     * reject it. Spring Session never calls it, with any store.
     */
    private static final String DESTRUCTION_CALLBACK =
            "org.springframework.web.context.request.ServletRequestAttributes.DESTRUCTION_CALLBACK.";

    /**
     * The exception of a failed login, whose causes may come from any library. Without it the login page shows a
     * generic message.
     */
    private static final String LOGIN_FAILURE = "SPRING_SECURITY_LAST_EXCEPTION";

    private SpringAttributeAllowList() {}

    /** Returns whether the attribute may be omitted, instead of failing the request. */
    static boolean isDispensable(String name) {
        return name.startsWith(DESTRUCTION_CALLBACK) || name.equals(LOGIN_FAILURE);
    }
}
